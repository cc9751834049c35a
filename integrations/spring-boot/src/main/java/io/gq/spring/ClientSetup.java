package io.gq.spring;

import io.gq.client.ClientTls;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.springframework.util.StringUtils;

/** Translates the connection properties into the SDK's settings. */
final class ClientSetup {

    private ClientSetup() {}

    static GqClient.Builder builder(GqProperties properties) {
        GqClient.Builder builder = GqClient.builder().bootstrap(String.join(",", properties.bootstrap()));
        GqProperties.Tls tls = properties.tls();
        if (tls.active()) {
            builder.tls(new ClientTls(
                    Optional.ofNullable(tls.ca()), Optional.ofNullable(tls.cert()), Optional.ofNullable(tls.key())));
        }
        if (StringUtils.hasLength(properties.token())) {
            builder.credentials(Credentials.token(properties.token().strip()));
        } else if (StringUtils.hasLength(properties.user())) {
            Path file = properties.passwordFile();
            String password = file == null ? Objects.requireNonNull(properties.password()) : firstLine(file);
            builder.credentials(Credentials.password(properties.user(), password));
        }
        return builder;
    }

    private static String firstLine(Path file) {
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            return Objects.requireNonNullElse(reader.readLine(), "");
        } catch (IOException e) {
            throw new UncheckedIOException("gq.password-file: " + file + " (expected: a readable file in UTF-8)", e);
        }
    }
}
