package io.gq.kafka.group;

import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.kafka.api.RequestContext;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Converts the fields that several group APIs have. */
public final class GroupFields {

    private GroupFields() {}

    /** Returns the id unchanged, or throws INVALID_GROUP_ID. */
    public static String groupId(String id) {
        if (id.isEmpty() || id.length() > GroupService.NAME_MAX || id.chars().anyMatch(Character::isISOControl)) {
            throw Errors.INVALID_GROUP_ID.exception("A group id must have 1 to " + GroupService.NAME_MAX
                    + " characters, none of them a control character.");
        }
        return id;
    }

    /** Throws INVALID_REQUEST unless the condition holds. */
    public static void require(boolean condition, String message) {
        if (!condition) {
            throw Errors.INVALID_REQUEST.exception(message);
        }
    }

    /** Throws GROUP_ID_NOT_FOUND for a group of another type, which makes admin clients try the next describe API. */
    public static void requireType(GroupView group, GroupView.Type type) {
        if (group.type() != type) {
            throw Errors.GROUP_ID_NOT_FOUND.exception("Group '" + group.name() + "' is a " + type(group.type())
                    + " group, not a " + type(type) + " group.");
        }
    }

    public static GroupService.Consumer consumer(RequestContext context, @Nullable String rack) {
        return new GroupService.Consumer(context.clientId(), context.clientHost(), orEmpty(rack));
    }

    /** Kafka formats a client's address with a leading slash, and tools strip it. */
    public static String host(GroupService.Consumer consumer) {
        return consumer.host().startsWith("/") ? consumer.host() : "/" + consumer.host();
    }

    public static String state(GroupView group) {
        return switch (group.state()) {
            case EMPTY -> "Empty";
            case PREPARING_REBALANCE -> "PreparingRebalance";
            case COMPLETING_REBALANCE -> "CompletingRebalance";
            case ASSIGNING -> "Assigning";
            case RECONCILING -> "Reconciling";
            case STABLE -> "Stable";
        };
    }

    static String type(GroupView.Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    public static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    public static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
