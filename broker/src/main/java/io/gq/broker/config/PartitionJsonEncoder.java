package io.gq.broker.config;

import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.JsonEscapeUtil;
import io.gq.core.GroupId;
import io.gq.core.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds {@code topic} and {@code partition} to the JSON of a log event that has a partition or its Raft group among its arguments. This
 * also covers the Raft layer, which knows no topics, and costs nothing for a line that is not written.
 */
public final class PartitionJsonEncoder extends JsonEncoder {

    /** Static because Logback creates the encoder before there is a broker. */
    private static volatile Function<GroupId, Optional<TopicPartition>> partitions = group -> Optional.empty();

    /** The lookup must neither block nor log. */
    public static void resolveGroupsWith(Function<GroupId, Optional<TopicPartition>> lookup) {
        partitions = lookup;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        byte[] json = super.encode(event);
        for (Object argument : Objects.requireNonNullElse(event.getArgumentArray(), new Object[0])) {
            Object subject =
                    argument instanceof GroupId group ? partitions.apply(group).orElse(null) : argument;
            if (subject instanceof TopicPartition partition) {
                String fields = "{\"topic\":\"" + JsonEscapeUtil.jsonEscapeString(partition.topic())
                        + "\",\"partition\":" + partition.partition() + ",";
                return (fields + new String(json, 1, json.length - 1, StandardCharsets.UTF_8))
                        .getBytes(StandardCharsets.UTF_8);
            }
        }
        return json;
    }
}
