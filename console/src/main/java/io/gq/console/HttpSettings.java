package io.gq.console;

import io.gq.core.service.Address;
import io.gq.core.service.Principal;
import io.gq.core.tls.TlsFiles;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the HTTP listener.
 *
 * @param hostNames the names by which the API may be addressed, besides localhost and IP addresses
 * @param authenticator maps a verified client certificate to a principal
 */
public record HttpSettings(
        Address bind,
        @Nullable Tls tls,
        Access access,
        List<String> hostNames,
        int connectionsMax,
        Function<Optional<X509Certificate>, Principal> authenticator) {

    /** What the REST API and the console allow. */
    public enum Access {
        OFF,
        READ,
        WRITE
    }

    /** The certificate, and whether clients are asked for one and must present one. */
    public record Tls(TlsFiles files, boolean wantClientAuth, boolean needClientAuth) {}
}
