package io.gq.broker.security.oidc;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The console as a client of one provider. Without a secret, it is a public client. */
public record ConsoleClient(
        String issuerUrl, String id, Optional<Path> secretFile, URI redirectUrl, List<String> scopes) {}
