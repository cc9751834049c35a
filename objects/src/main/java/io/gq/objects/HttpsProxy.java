package io.gq.objects;

import io.gq.core.security.NoProxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/** Reads {@code HTTPS_PROXY} and {@code NO_PROXY}. The SDK reads only {@code http_proxy}, even for an endpoint with TLS. */
final class HttpsProxy {

    private static final Logger LOG = LoggerFactory.getLogger(HttpsProxy.class);
    private static final String LOOPBACK = "localhost,127.0.0.1,";

    private HttpsProxy() {}

    /** @param endpoint empty for Amazon's */
    static Optional<ProxyConfiguration> of(Map<String, String> environment, Optional<URI> endpoint) {
        String listed =
                S3Settings.first("", environment, "no_proxy", "NO_PROXY").orElse("");
        // The SDK compares only host names, so it cannot apply an entry that is a network or has a port.
        String exempt = endpoint.filter(new NoProxy(listed)::covers)
                .map(url -> "," + url.getHost().replaceAll("[\\[\\]]", ""))
                .orElse("");
        return S3Settings.first("", environment, "https_proxy", "HTTPS_PROXY")
                .flatMap(HttpsProxy::parse)
                .map(url -> {
                    ProxyConfiguration.Builder proxy = ProxyConfiguration.builder()
                            .useEnvironmentVariableValues(false)
                            .useSystemPropertyValues(false)
                            .endpoint(URI.create(url.getScheme() + "://" + url.getHost()
                                    + (url.getPort() < 0 ? "" : ":" + url.getPort())))
                            .nonProxyHosts(exceptions(listed + exempt));
                    if (url.getUserInfo() != null) {
                        String[] login = url.getUserInfo().split(":", 2);
                        proxy.username(login[0]).password(login.length > 1 ? login[1] : "");
                    }
                    return proxy.build();
                });
    }

    /** Empty if the variable is unusable. It may be meant for other programs, so it must not keep a broker from starting. */
    private static Optional<URI> parse(String text) {
        try {
            URI url = new URI(text.contains("://") ? text : "http://" + text);
            if (url.getHost() != null && Set.of("http", "https").contains(String.valueOf(url.getScheme()))) {
                return Optional.of(url);
            }
        } catch (URISyntaxException e) {
            // The warning omits the exception, which quotes the value and so may contain a password.
        }
        LOG.warn("HTTPS_PROXY is ignored for S3, because it is not a URL such as http://proxy.example:3128.");
        return Optional.empty();
    }

    /** The SDK expects regular expressions. An entry stands for a host and all hosts in its domain. */
    private static Set<String> exceptions(String list) {
        return Arrays.stream((LOOPBACK + list.toLowerCase(Locale.ROOT)).split("[,\\s]+", -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> entry.equals("*")
                        ? ".*"
                        : "(.*\\.)?" + entry.replaceFirst("^\\*?\\.", "").replaceAll("[^a-z0-9]", "\\\\$0"))
                .collect(Collectors.toSet());
    }
}
