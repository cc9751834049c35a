package io.gq.spring;

import io.gq.client.ClientCredentialsGrant;
import io.gq.client.ClientTls;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.core.security.Passwords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.util.StringUtils;

/** Translates the connection properties into the SDK's settings. */
final class ClientSetup {

    private static final Path SYSTEM_TRUST_STORE = Path.of("system");

    private ClientSetup() {}

    static GqClient.Builder builder(GqProperties properties) {
        GqClient.Builder builder = GqClient.builder().bootstrap(String.join(",", properties.bootstrap()));
        GqProperties.Tls tls = properties.tls();
        if (tls.active()) {
            Optional<Path> ca = Optional.ofNullable(tls.ca()).filter(file -> !file.equals(SYSTEM_TRUST_STORE));
            builder.tls(new ClientTls(ca, Optional.ofNullable(tls.cert()), Optional.ofNullable(tls.key())));
        }
        if (StringUtils.hasLength(properties.token())) {
            builder.credentials(Credentials.token(properties.token().strip()));
        } else if (properties.tokenFile() != null) {
            builder.credentials(Credentials.tokenFile(properties.tokenFile()));
        } else if (properties.oauth().active()) {
            builder.credentials(Credentials.bearer(grant(properties.oauth())));
        } else if (StringUtils.hasLength(properties.user())) {
            Path file = properties.passwordFile();
            String password = file == null ? Objects.requireNonNull(properties.password()) : readPassword(file);
            builder.credentials(Credentials.password(properties.user(), password));
        }
        return builder;
    }

    private static ClientCredentialsGrant grant(GqProperties.Oauth oauth) {
        ClientCredentialsGrant grant =
                ClientCredentialsGrant.of(oauth.tokenUrl(), oauth.clientId(), oauth.clientSecret());
        for (Map.Entry<String, String> parameter : oauth.parameters().entrySet()) {
            grant = grant.with(parameter.getKey(), parameter.getValue());
        }
        return oauth.ca() == null ? grant : grant.trusting(oauth.ca());
    }

    /** An error does not repeat the file's name, which may be the password itself, given by mistake. */
    private static String readPassword(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Passwords.read(in);
        } catch (IOException e) {
            String reason = e instanceof FileSystemException ? "it does not exist or is not readable" : e.getMessage();
            throw new IllegalArgumentException("Cannot use the file in gq.password-file: " + reason + ".");
        }
    }
}
