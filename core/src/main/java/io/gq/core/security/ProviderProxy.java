package io.gq.core.security;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the proxy for an identity provider: the JVM's if it has one for HTTPS, and otherwise that of {@code HTTPS_PROXY} and {@code
 * NO_PROXY}. Loopback never uses a proxy, because it may be reached without TLS. Thread-safe.
 */
final class ProviderProxy extends ProxySelector {

    /** Omits the value, which may contain a password. */
    private static final String IGNORED =
            " (HTTPS_PROXY was ignored, because it must have the form http://HOST:PORT, without a user or password)";

    private static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);
    private static final Pattern IP_ADDRESS = Pattern.compile(
            "((25[0-5]|2[0-4]\\d|1?\\d?\\d)\\.){3}(25[0-5]|2[0-4]\\d|1?\\d?\\d)|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*");
    private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");

    private final String proxy;
    private final List<String> exceptions;

    ProviderProxy(Map<String, String> environment) {
        this.proxy = variable(environment, "HTTPS_PROXY");
        this.exceptions = Arrays.stream(variable(environment, "NO_PROXY")
                        .toLowerCase(Locale.ROOT)
                        .split("[,\\s]+", -1))
                .filter(entry -> !entry.isEmpty())
                .toList();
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
                .filter(unused -> exceptions.stream().noneMatch(entry -> matches(entry, location)))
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

    private static boolean matches(String entry, URI location) {
        String host = location.getHost().toLowerCase(Locale.ROOT);
        String port = ":" + (location.getPort() < 0 ? 443 : location.getPort());
        String name = entry.replaceFirst("^\\*?\\.", "");
        return entry.equals("*")
                || ("." + host).endsWith("." + name)
                || ("." + host + port).endsWith("." + name)
                || isInNetwork(host.replaceAll("[\\[\\]]", ""), entry);
    }

    /** Compares only literal addresses, so it resolves no name. */
    private static boolean isInNetwork(String host, String entry) {
        Matcher network = NETWORK.matcher(entry);
        if (!network.matches()
                || !IP_ADDRESS.matcher(host).matches()
                || !IP_ADDRESS.matcher(network.group(1)).matches()) {
            return false;
        }
        try {
            byte[] address = InetAddress.getByName(host).getAddress();
            byte[] prefix = InetAddress.getByName(network.group(1)).getAddress();
            int hostBits =
                    network.group(2) == null ? 0 : Byte.SIZE * prefix.length - Integer.parseInt(network.group(2));
            return address.length == prefix.length
                    && new BigInteger(1, address).xor(new BigInteger(1, prefix)).bitLength() <= hostBits;
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
