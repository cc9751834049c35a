package io.gq.core.security;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The value of {@code NO_PROXY}: hosts and domains with an optional port, and networks. Immutable. */
public final class NoProxy {

    private static final Pattern IP_ADDRESS = Pattern.compile(
            "((25[0-5]|2[0-4]\\d|1?\\d?\\d)\\.){3}(25[0-5]|2[0-4]\\d|1?\\d?\\d)|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*");
    private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");

    private final List<String> entries;

    public NoProxy(String list) {
        this.entries = Arrays.stream(list.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /** Returns whether this HTTPS URL is reached without the proxy. */
    public boolean covers(URI location) {
        return entries.stream().anyMatch(entry -> matches(entry, location));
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
