package io.gq.client;

import io.gq.core.HostName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A broker's client endpoint: a host name or IP address (IPv6 without brackets) and a TCP port. */
public record BrokerAddress(String host, int port) {

    public BrokerAddress {
        if (!HostName.usable(host)) {
            throw new IllegalArgumentException("host: '" + host + "' (expected: a host name without _, or an address)");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("port: " + port + " (expected: 1 to 65535)");
        }
    }

    /**
     * Parses {@code host:port} or {@code [ipv6]:port}.
     *
     * @throws IllegalArgumentException if the text has any other form
     */
    public static BrokerAddress parse(String text) {
        String trimmed = text.trim();
        int colon = trimmed.lastIndexOf(':');
        String host = colon < 0 ? "" : trimmed.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw malformed(text);
        }
        try {
            return new BrokerAddress(host, Integer.parseInt(trimmed.substring(colon + 1)));
        } catch (IllegalArgumentException e) {
            throw malformed(text);
        }
    }

    /** Parses a comma-separated list of addresses, skipping empty items. */
    public static List<BrokerAddress> parseList(String text) {
        List<BrokerAddress> addresses = new ArrayList<>();
        for (String item : text.split(",", -1)) {
            if (!item.isBlank()) {
                addresses.add(parse(item));
            }
        }
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("bootstrap: '" + text + "' (expected: host:port,host:port,...)");
        }
        return List.copyOf(addresses);
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("broker address: '" + text
                + "' (expected: host:port or [ipv6]:port, a host name without _, port 1 to 65535)");
    }

    // Every command hashes an address, and the generated methods take milliseconds to link.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BrokerAddress address && host.equals(address.host) && port == address.port;
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
