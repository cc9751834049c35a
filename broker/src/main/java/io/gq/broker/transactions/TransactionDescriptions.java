package io.gq.broker.transactions;

import io.gq.broker.host.HostedPartition;
import io.gq.controller.image.ClusterImage;
import io.gq.coordinator.Ids;
import io.gq.core.TopicPartition;
import io.gq.core.service.TransactionService.Description;
import io.gq.core.service.TransactionService.PartitionProducer;
import io.gq.core.service.TransactionService.Producer;
import io.gq.core.service.TransactionService.State;
import io.gq.partition.state.transaction.OpenTransaction;
import io.gq.proto.v1.TransactionRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Describes transactions and producers for operators. */
final class TransactionDescriptions {

    private TransactionDescriptions() {}

    static Description of(TransactionRecord record, ClusterImage image) {
        List<TopicPartition> partitions = record.getParticipants().getTopicsList().stream()
                .flatMap(topic -> image.topic(Ids.topic(topic.getTopicId())).stream()
                        .flatMap(found -> topic.getPartitionsList().stream()
                                .map(index -> new TopicPartition(found.name(), index))))
                .sorted()
                .toList();
        return new Description(
                new Producer(
                        record.getTransactionalId(),
                        record.getProducer().getProducerId(),
                        record.getProducer().getEpoch()),
                state(record),
                Duration.ofMillis(record.getTimeoutMs()),
                record.hasParticipants() ? record.getStartWallTimeMs() : -1,
                partitions,
                record.getParticipants().getGroupsList());
    }

    private static State state(TransactionRecord record) {
        return switch (record.getPhase()) {
            case PHASE_EMPTY, UNRECOGNIZED -> State.EMPTY;
            case PHASE_OPEN -> State.OPEN;
            case PHASE_DECIDED -> record.getCommit() ? State.COMMITTING : State.ABORTING;
            case PHASE_COMPLETE -> record.getCommit() ? State.COMMITTED : State.ABORTED;
        };
    }

    static List<PartitionProducer> producers(HostedPartition replica) {
        List<PartitionProducer> producers = new ArrayList<>();
        replica.producers().forEach((id, state) -> {
            OpenTransaction open = replica.transactions().open(id);
            producers.add(new PartitionProducer(
                    id,
                    state.epoch(),
                    state.last().lastSequence(),
                    state.last().timestampMs(),
                    open == null ? -1 : open.firstOffset(),
                    open == null ? "" : open.transactionalId()));
        });
        return producers;
    }
}
