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
import io.gq.proto.v1.MarkerRenewal;
import io.gq.proto.v1.StoreAdoption;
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
                case RENEW_MARKER -> renew(image, command.getRenewMarker());
                case ADOPT_STORE -> adopt(image, command.getAdoptStore(), timestampMs);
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
        return new TieringImage(marker, tiering.topics(), tiering.renewal(), tiering.adoptedMs());
    }

    private static TieringImage renew(ClusterImage image, MarkerRenewal next) {
        checkLevel(image);
        TieringImage tiering = image.tiering();
        MarkerRenewal latest = tiering.renewal();
        if (tiering.marker().isEmpty()
                || next.getGeneration() != latest.getGeneration() + 1
                || next.getPreviousToken() != latest.getToken()) {
            throw rejected("The renewal does not follow generation " + latest.getGeneration() + " of the marker.");
        }
        return new TieringImage(tiering.marker(), tiering.topics(), next, tiering.adoptedMs());
    }

    private static TieringImage adopt(ClusterImage image, StoreAdoption adoption, long timestampMs) {
        checkLevel(image);
        TieringImage marked = withMarker(image.tiering(), adoption.getMarker());
        MarkerRenewal renewal = marked.renewal();
        if (adoption.hasRenewal()) {
            if (adoption.getReplacedToken() != renewal.getToken()
                    || adoption.getRenewal().getGeneration() < 1) {
                throw new BrokerException(
                        ErrorCode.NOT_READY, "The marker was renewed during the adoption; try again.");
            }
            renewal = adoption.getRenewal();
        }
        return new TieringImage(marked.marker(), marked.topics(), renewal, timestampMs);
    }

    private static void checkLevel(ClusterImage image) {
        int level = Feature.MARKER_RENEWAL.level();
        if (image.featureLevel() < level) {
            throw rejected("Renewing the marker needs feature level " + level + ".");
        }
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
