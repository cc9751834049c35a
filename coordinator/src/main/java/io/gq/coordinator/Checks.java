package io.gq.coordinator;

import io.gq.coordinator.assign.Assignor;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.GroupService;
import java.time.Duration;

/** Refuses bad input before anything is written. */
final class Checks {

    private static final int NAME_MAX = 255;
    private static final int METADATA_MAX = 4096;
    private static final Duration SESSION_MIN = Duration.ofSeconds(1);
    private static final Duration SESSION_MAX = Duration.ofHours(1);

    private Checks() {}

    static void group(String name) {
        name("group", name, 1);
    }

    static void heartbeat(GroupService.Heartbeat heartbeat) {
        group(heartbeat.group());
        name("member_id", heartbeat.member(), 1);
        name("instance_id", heartbeat.instance(), 0);
        session(heartbeat.session());
        heartbeat.subscription().ifPresent(Checks::subscription);
    }

    private static void session(Duration session) {
        if (session.compareTo(SESSION_MIN) < 0 || session.compareTo(SESSION_MAX) > 0) {
            throw invalid("session_timeout", session.toMillis() + " ms", "1 s to 1 h");
        }
    }

    private static void subscription(GroupService.Subscription subscription) {
        if (subscription.topics().isEmpty() && subscription.pattern().isEmpty()) {
            throw invalid("subscription", "empty", "topics or a pattern");
        }
        Assignor unused = Assignor.named(subscription.assignor());
        TargetPlanner.checkPattern(subscription.pattern());
    }

    static void join(ClassicGroupService.Join join) {
        group(join.group());
        name("member_id", join.member(), 0);
        name("instance_id", join.instance(), 0);
        session(join.session());
        if (join.rebalance().isNegative() || join.rebalance().isZero()) {
            throw invalid("rebalance_timeout", join.rebalance().toMillis() + " ms", "> 0");
        }
        name("protocol_type", join.type(), 1);
        if (join.protocols().isEmpty()) {
            throw invalid("protocols", "none", "at least one assignment protocol");
        }
        join.protocols().forEach(protocol -> name("protocol", protocol.name(), 1));
    }

    static void offset(GroupService.Offset offset) {
        if (offset.offset() < -1) {
            throw invalid("offset", Long.toString(offset.offset()), ">= 0, or -1 to delete the committed offset");
        }
        if (offset.partition() < 0) {
            throw invalid("partition", Integer.toString(offset.partition()), ">= 0");
        }
        if (offset.metadata().length() > METADATA_MAX) {
            throw invalid("metadata", offset.metadata().length() + " characters", "<= " + METADATA_MAX);
        }
    }

    private static void name(String what, String name, int lengthMin) {
        if (name.length() < lengthMin
                || name.length() > NAME_MAX
                || name.chars().anyMatch(Character::isISOControl)) {
            String shown = name.length() > 64 ? name.substring(0, 64) + "..." : name;
            throw invalid(
                    what,
                    "'" + shown.replaceAll("\\p{Cntrl}", "?") + "'",
                    lengthMin + " to " + NAME_MAX + " characters, none of them a control character");
        }
    }

    private static BrokerException invalid(String what, String value, String expected) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, what + ": " + value + " (expected: " + expected + ")");
    }
}
