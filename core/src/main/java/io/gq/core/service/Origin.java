package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a call comes from, and the conditions that it carries.
 *
 * @param address the client's IP address, in the form of {@link #canonicalAddress}; empty if unknown
 * @param encrypted whether the connection uses TLS
 * @param dryRun whether the call only checks a change, which the audit log notes
 * @param expected the objects that the call is meant for, if its sender has looked them up
 */
public record Origin(String listener, String address, boolean encrypted, boolean dryRun, List<Identity> expected) {

    public static final Origin UNKNOWN = new Origin("", "", false);

    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F]*:[0-9a-fA-F:.]+");

    public Origin {
        expected = List.copyOf(expected);
    }

    public Origin(String listener, String address, boolean encrypted, boolean dryRun) {
        this(listener, address, encrypted, dryRun, List.of());
    }

    public Origin(String listener, String address, boolean encrypted) {
        this(listener, address, encrypted, false);
    }

    public Origin forDryRun() {
        return new Origin(listener, address, encrypted, true, expected);
    }

    public static Origin of(String listener, @Nullable SocketAddress remote, boolean encrypted) {
        String address = remote instanceof InetSocketAddress socket && socket.getAddress() != null
                ? socket.getAddress().getHostAddress().replaceFirst("%.*", "")
                : "";
        return new Origin(listener, address, encrypted);
    }

    public boolean loopback() {
        return address.startsWith("127.") || address.equals("0:0:0:0:0:0:0:1");
    }

    /** Whether a password or token can be sent without exposing it to the network. */
    public boolean confidential() {
        return encrypted || loopback();
    }

    /** @throws BrokerException UNAUTHORIZED unless a new password or token may pass over this connection */
    public void requireConfidential() {
        if (!confidential()) {
            throw new BrokerException(
                    ErrorCode.UNAUTHORIZED, "Passwords and tokens can be set only over TLS or loopback.");
        }
    }

    /**
     * Returns an IP address in the form that the JDK prints. Never resolves a name.
     *
     * @throws BrokerException INVALID_REQUEST if the text is not an IP address
     */
    public static String canonicalAddress(String text) {
        return parseAddress(text)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_REQUEST, "host: '" + text + "' (expected: an IP address)"));
    }

    /** As {@link #canonicalAddress}, but empty if the text is not an IP address. */
    public static Optional<String> parseAddress(String text) {
        if (IPV4.matcher(text).matches()) {
            return Optional.of(text);
        }
        if (!IPV6.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            // The brackets make the JDK parse a literal and skip the lookup.
            return Optional.of(InetAddress.getAllByName("[" + text + "]")[0].getHostAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
