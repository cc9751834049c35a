package io.gq.controller;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageDelta;
import io.gq.controller.image.Decision;
import io.gq.controller.image.Wire;
import io.gq.controller.membership.BrokerRegistry;
import io.gq.controller.membership.FeatureLevels;
import io.gq.controller.membership.RosterControl;
import io.gq.controller.move.MoveControl;
import io.gq.controller.producer.ProducerIdBlocks;
import io.gq.controller.security.SecurityControl;
import io.gq.controller.topic.AmqpControl;
import io.gq.controller.topic.LoadControl;
import io.gq.controller.topic.QueueControl;
import io.gq.controller.topic.RouteControl;
import io.gq.controller.topic.TieringControl;
import io.gq.controller.topic.TopicControl;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.FoundCluster;

/** Decides a {@linkplain KnownCommands known} command from an image: the same verdict on every replica, and on the leader that tries a command before proposing it. */
final class CommandDecider {

    /** Leaves room for later changes among the integers that JSON clients read exactly. */
    private static final long SKIPPED_VERSION_MAX = 1L << 52;

    private CommandDecider() {}

    static Decision decide(ClusterImage image, ControllerCommand command) {
        long timestampMs = command.getTimestampMs();
        if (timestampMs < 0) {
            return Decision.refused(
                    image, ErrorCode.INVALID_REQUEST, "timestamp: " + timestampMs + " ms (expected: >= 0)");
        }
        return switch (command.getCommandCase()) {
            case FOUND_CLUSTER -> found(image, command.getFoundCluster(), timestampMs);
            case REGISTER_BROKER -> BrokerRegistry.register(image, command.getRegisterBroker(), timestampMs);
            case SET_BROKER_STATE -> BrokerRegistry.setState(image, command.getSetBrokerState(), timestampMs);
            case CREATE_TOPIC ->
                ReplicaCapacity.check(
                        image, command, TopicControl.create(image, command.getCreateTopic(), timestampMs));
            case OPEN_TOPIC -> LoadControl.open(image, command.getOpenTopic(), timestampMs);
            case UPDATE_LOADING_TOPIC -> LoadControl.update(image, command.getUpdateLoadingTopic(), timestampMs);
            case DELETE_TOPIC -> TopicControl.delete(image, command.getDeleteTopic(), timestampMs);
            case ALTER_TOPIC -> TopicControl.alter(image, command.getAlterTopic(), timestampMs);
            case ADD_PARTITIONS ->
                ReplicaCapacity.check(
                        image, command, TopicControl.addPartitions(image, command.getAddPartitions(), timestampMs));
            case CONFIRM_DELETION -> TopicControl.confirmDeletion(image, command.getConfirmDeletion(), timestampMs);
            case ALLOCATE_PRODUCER_IDS ->
                ProducerIdBlocks.allocate(image, command.getAllocateProducerIds(), timestampMs);
            case RAISE_FEATURE_LEVEL -> FeatureLevels.raise(image, command.getRaiseFeatureLevel(), timestampMs);
            case ALTER_GROUP_SETTINGS ->
                GroupSettingsControl.alter(image, command.getAlterGroupSettings(), timestampMs);
            case PUT_QUEUE -> QueueControl.put(image, command.getPutQueue(), timestampMs);
            case ALTER_QUEUE -> QueueControl.alter(image, command.getAlterQueue(), timestampMs);
            case DELETE_QUEUE -> QueueControl.delete(image, command.getDeleteQueue(), timestampMs);
            case SET_REPLICA_TARGETS -> MoveControl.setTargets(image, command.getSetReplicaTargets(), timestampMs);
            case BEGIN_MOVE_STEPS -> MoveControl.begin(image, command.getBeginMoveSteps(), timestampMs);
            case FINISH_MOVE_STEP -> MoveControl.finish(image, command.getFinishMoveStep(), timestampMs);
            case CONFIRM_REPLICA_DELETION ->
                MoveControl.confirmDeletion(image, command.getConfirmReplicaDeletion(), timestampMs);
            case CHANGE_ROSTER -> RosterControl.change(image, command.getChangeRoster(), timestampMs);
            case CHANGE_SECURITY -> SecurityControl.decide(image, command.getChangeSecurity(), timestampMs);
            case RECORD_BACKUP_MS -> recordBackup(image, command.getRecordBackupMs(), timestampMs);
            case CHANGE_ROUTE -> RouteControl.decide(image, command.getChangeRoute(), timestampMs);
            case SKIP_TO_VERSION -> skipTo(image, command.getSkipToVersion(), timestampMs);
            case CHANGE_TIERING -> TieringControl.decide(image, command.getChangeTiering(), timestampMs);
            case CHANGE_AMQP -> AmqpControl.decide(image, command.getChangeAmqp(), timestampMs);
            case COMMAND_NOT_SET ->
                Decision.refused(image, ErrorCode.INVALID_REQUEST, "the controller command is empty");
        };
    }

    private static Decision recordBackup(ClusterImage image, long timeMs, long timestampMs) {
        if (image.featureLevel() < Feature.BACKUPS.level()) {
            return Decision.refused(
                    image,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Backups need feature level " + Feature.BACKUPS.level() + ".");
        }
        return Decision.accepted(
                timeMs > image.lastBackupMs()
                        ? image.change(timestampMs).lastBackupMs(timeMs).build()
                        : image);
    }

    private static Decision skipTo(ClusterImage image, long version, long timestampMs) {
        if (image.featureLevel() < Feature.METADATA_VERSIONS.level()) {
            return Decision.refused(
                    image,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Skipping metadata versions needs feature level " + Feature.METADATA_VERSIONS.level() + ".");
        }
        if (version > SKIPPED_VERSION_MAX) {
            return Decision.refused(
                    image,
                    ErrorCode.INVALID_REQUEST,
                    "version: " + version + " (expected: <= " + SKIPPED_VERSION_MAX + ")");
        }
        if (version <= image.version()) {
            return Decision.accepted(image);
        }
        ClusterImageDelta skipped = image.change(timestampMs).version(version);
        // Sources may have logged revisions that were lost with those versions, and accept only a higher one.
        image.routes().forEach(route -> skipped.route(route.withRevision(Math.max(version, route.revision() + 1))));
        return Decision.accepted(skipped.build());
    }

    /** Gives the cluster its id, once. */
    private static Decision found(ClusterImage image, FoundCluster command, long timestampMs) {
        try {
            Wire.uuid("cluster id", command.getClusterId());
        } catch (IllegalArgumentException e) {
            return Decision.refused(image, ErrorCode.INVALID_REQUEST, e.getMessage());
        }
        if (image.clusterId().equals(command.getClusterId())) {
            return Decision.accepted(image);
        }
        if (!image.clusterId().isEmpty()) {
            return Decision.refused(
                    image,
                    ErrorCode.CLUSTER_MISMATCH,
                    "cluster id: " + command.getClusterId() + " (expected: " + image.clusterId() + ")");
        }
        return Decision.accepted(image.change(timestampMs)
                .clusterId(command.getClusterId())
                .featureLevel(Math.max(Feature.LEVEL_FIRST, command.getFeatureLevel()))
                .build());
    }
}
