package io.gq.broker.config;

import io.gq.core.security.SignInService;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The console's registration at an identity provider.
 *
 * @param issuerUrl empty if the console offers no single sign-on. An alias would let a superuser send the secret to another server.
 */
public record SignInConfig(
        String issuerUrl, String clientId, Optional<Path> clientSecretFile, String redirectUrl, List<String> scopes) {

    public SignInConfig {
        scopes = List.copyOf(scopes);
        if (!issuerUrl.isEmpty() || !clientId.isEmpty() || clientSecretFile.isPresent() || !redirectUrl.isEmpty()) {
            new Checks("security.oidc.console.")
                    .that(
                            isPlainUrl(issuerUrl),
                            "issuer_url",
                            issuerUrl,
                            "the URL of an issuer, with https or on loopback")
                    .that(!clientId.isBlank(), "client_id", clientId, "the console's client id at the provider")
                    .that(
                            isPlainUrl(redirectUrl) && redirectUrl.endsWith(SignInService.CALLBACK_PATH),
                            "redirect_url",
                            redirectUrl,
                            "a URL that ends with " + SignInService.CALLBACK_PATH + ", with https or on loopback")
                    .that(
                            scopes.contains("openid") && scopes.stream().allMatch(scope -> scope.matches("[!-~]+")),
                            "scopes",
                            scopes,
                            "a list that includes openid, such as [openid, groups]")
                    .done();
        }
    }

    public boolean enabled() {
        return !issuerUrl.isEmpty();
    }

    private static boolean isPlainUrl(String url) {
        return OidcConfig.isProviderUrl(url) && URI.create(url).getRawQuery() == null;
    }
}
