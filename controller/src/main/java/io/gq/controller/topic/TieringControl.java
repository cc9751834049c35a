package io.gq.controller.topic;

import com.google.protobuf.ByteString;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.TieringImage;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.proto.v1.ChangeTiering;
import java.util.Map;
import java.util.regex.Pattern;

/** Decides the changes to a {@link TieringImage}, and checks the settings of tiered topics. */
public final class TieringControl {

    private static final Pattern MARKER = Pattern.compile("[a-z0-9-]{1,64}");

    private TieringControl() {}

    public static Decision decide(ClusterImage image, ChangeTiering command, long timestampMs) {
        return Decision.of(image, () -> {
            TieringImage next = switch (command.getChangeCase()) {
                case SET_MARKER -> withMarker(image.tiering(), command.getSetMarker());
                case RELEASE_TOPIC_ID -> release(image, command.getReleaseTopicId());
                case CHANGE_NOT_SET -> throw rejected("The tiering command is empty.");
            };
            return next.equals(image.tiering())
                    ? image
                    : image.change(timestampMs).tiering(next).build();
        });
    }

    private static TieringImage withMarker(TieringImage tiering, String marker) {
        if (!MARKER.matcher(marker).matches()) {
            throw rejected("marker: '" + marker + "' (expected: 1 to 64 characters of [a-z0-9-])");
        }
        if (tiering.topics().isEmpty()
                || !(tiering.marker().isEmpty() || tiering.marker().equals(marker))) {
            throw rejected("The cluster needs no new marker.");
        }
        return new TieringImage(marker, tiering.topics());
    }

    private static TieringImage release(ClusterImage image, ByteString id) {
        TopicId topic;
        try {
            topic = Wire.topicId(id);
        } catch (IllegalArgumentException e) {
            throw rejected(String.valueOf(e.getMessage()));
        }
        if (image.topic(topic).isPresent() || image.deletedTopic(topic).isPresent()) {
            throw rejected("Topic " + topic + " still has replicas.");
        }
        return image.tiering().without(topic);
    }

    private static BrokerException rejected(String message) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, message);
    }

    /**
     * @param settings all that the topic sets after the change
     * @param hasStore whether this broker has a {@code tiering.location}
     * @throws BrokerException INVALID_CONFIG
     */
    public static void checkTopic(ClusterImage image, String topic, Map<String, String> settings, boolean hasStore) {
        TopicConfig config = TopicConfig.inForce(settings, TopicConfig.DEFAULTS);
        boolean wasTiered = image.topic(topic)
                .filter(found -> image.tiering().topics().contains(found.id()))
                .isPresent();
        if (config.cleanup().compacts() && (wasTiered || config.tiering().enabled())) {
            throw invalid(
                    "Topic '" + topic + "' cannot be both compacted and tiered, because objects are never rewritten."
                            + (wasTiered ? " That also holds after tiering was turned off." : ""));
        }
        if (!config.tiering().enabled() || wasTiered) {
            return;
        }
        if (image.featureLevel() < Feature.TIERING.level()) {
            throw invalid("Tiered storage needs feature level " + Feature.TIERING.level()
                    + "; run gq-admin finalize-upgrade once every broker is upgraded.");
        }
        if (!hasStore) {
            throw invalid("Topic '" + topic + "' cannot be tiered, because the brokers have no object store."
                    + " Set tiering.location in every broker's configuration, and restart them one at a time.");
        }
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_CONFIG, message);
    }
}
