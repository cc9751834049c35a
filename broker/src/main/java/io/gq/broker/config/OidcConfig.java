package io.gq.broker.config;

import io.gq.core.BrokerException;
import io.gq.core.security.ProviderUrls;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How this broker reaches identity providers. The issuers themselves are in the controller's log.
 *
 * @param bearerUrl names the only server that receives the token in {@code bearerFile}
 */
public record OidcConfig(Optional<Path> caFile, Optional<Path> bearerFile, String bearerUrl, SignInConfig console) {

    public OidcConfig {
        new Checks("security.oidc.")
                .that(isProviderUrl(bearerUrl), "bearer_url", bearerUrl, "an https URL, or an http URL on loopback")
                .done();
    }

    static boolean isProviderUrl(String url) {
        try {
            var unused = ProviderUrls.check("url", url);
            return true;
        } catch (BrokerException e) {
            return false;
        }
    }
}
