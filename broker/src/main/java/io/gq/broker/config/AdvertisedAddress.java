package io.gq.broker.config;

import io.gq.core.NodeId;
import java.util.regex.Pattern;

/** Parses an advertised address. Its placeholders let all brokers share one configuration file. */
final class AdvertisedAddress {

    static final String EXPECTED = HostPort.EXPECTED + "; it may contain {node_id} and {node_id+N}";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{node_id(?:\\+(\\d{1,9}))?}");

    private AdvertisedAddress() {}

    /** @throws IllegalArgumentException if the result is not host:port */
    static HostPort parse(String text, NodeId node) {
        return HostPort.parse(PLACEHOLDER
                .matcher(text)
                .replaceAll(found ->
                        Long.toString(node.value() + (found.group(1) == null ? 0 : Long.parseLong(found.group(1))))));
    }
}
