package io.gq.core.security;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the proxy for an identity provider: the JVM's if it has one for HTTPS, and otherwise that of {@code HTTPS_PROXY} and {@code
 * NO_PROXY}. Loopback never uses a proxy, because it may be reached without TLS. Thread-safe.
 */
final class ProviderProxy extends ProxySelector {

    /** Omits the value, which may contain a password. */
    private static final String IGNORED =
            " (HTTPS_PROXY was ignored, because it must have the form http://HOST:PORT, without a user or password)";

    private static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);

    private final String proxy;
    private final NoProxy exceptions;

    ProviderProxy(Map<String, String> environment) {
        this.proxy = variable(environment, "HTTPS_PROXY");
        this.exceptions = new NoProxy(variable(environment, "NO_PROXY"));
    }

    private static String variable(Map<String, String> environment, String name) {
        String lowerCase =
                environment.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip();
        return lowerCase.isEmpty() ? environment.getOrDefault(name, "").strip() : lowerCase;
    }

    @Override
    public List<Proxy> select(URI location) {
        if (ProviderUrls.isLoopback(location)) {
            return DIRECT;
        }
        List<Proxy> ofJvm = Optional.ofNullable(ProxySelector.getDefault())
                .map(selector -> selector.select(location))
                .orElse(DIRECT);
        if (proxy.isEmpty() || !ofJvm.equals(DIRECT) || System.getProperty("https.proxyHost") != null) {
            return ofJvm;
        }
        return address()
                .filter(unused -> !exceptions.covers(location))
                .map(address -> List.of(new Proxy(Proxy.Type.HTTP, address)))
                .orElse(DIRECT);
    }

    @Override
    public void connectFailed(URI location, SocketAddress address, IOException failure) {}

    /** Returns the end of a message about a failed request, which names its proxy if it had one. */
    String remark(URI location) {
        return select(location).stream()
                .findFirst()
                .filter(selected -> selected.type() == Proxy.Type.HTTP)
                .map(selected -> (InetSocketAddress) selected.address())
                .map(address -> " (through the proxy " + address.getHostString() + ":" + address.getPort() + ")")
                .orElse(proxy.isEmpty() || address().isPresent() ? "" : IGNORED);
    }

    /** Empty if the variable is unusable. It may be meant for other programs, so the provider is then tried directly. */
    private Optional<InetSocketAddress> address() {
        try {
            URI url = new URI(proxy.contains("://") ? proxy : "http://" + proxy);
            boolean usable = "http".equalsIgnoreCase(url.getScheme())
                    && url.getHost() != null
                    && url.getRawUserInfo() == null
                    && url.getPort() <= 0xffff;
            return usable
                    ? Optional.of(
                            InetSocketAddress.createUnresolved(url.getHost(), url.getPort() < 0 ? 80 : url.getPort()))
                    : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
