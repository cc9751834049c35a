package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.DeadLetterId;
import io.gq.proto.v1.DeadLetterScan;
import io.gq.proto.v1.ListDeadLettersRequest;
import io.gq.proto.v1.ListDeadLettersResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ResolveDeadLettersRequest;
import io.gq.proto.v1.ResolveDeadLettersResponse;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.world.Draw;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Redrives and discards dead letters, and checks that each letter ends in exactly one way: still dead, redriven once, or discarded. */
final class DeadLetterOperator implements Runnable {

    private final Stage stage;
    private final QueueModel queue;

    // Each set holds offsets in the dead-letter topic.
    private final Set<Long> maybeDiscarded = new HashSet<>();
    private final Set<Long> discarded = new HashSet<>();
    private final Set<Long> redriven = new HashSet<>();

    DeadLetterOperator(Stage stage, QueueModel queue) {
        this.stage = stage;
        this.queue = queue;
    }

    @Override
    public void run() {
        Router router = new Router(stage);
        while (stage.running()) {
            TopicPartition partition = queue.topic.anyPartition(stage.random());
            try {
                List<Long> letters = list(router, partition);
                if (Draw.oneIn(stage.random(), 5)) {
                    ResolveDeadLettersResponse all =
                            resolve(router, QueuesGrpc.getRedriveMethod(), partition, scan(partition));
                    stage.note(queue.name() + ": redrove " + all.getResolved() + " letters of " + partition);
                } else if (!letters.isEmpty()) {
                    long letter = Draw.oneOf(stage.random(), letters);
                    do {
                        resolveOne(router, partition, letter, Draw.oneIn(stage.random(), 3));
                    } while (Draw.oneIn(stage.random(), 3));
                }
            } catch (CallFailure e) {
                e.expect();
            }
            stage.think(Duration.ofSeconds(4));
        }
    }

    private void resolveOne(Router router, TopicPartition partition, long letter, boolean discard) {
        if (discard) {
            maybeDiscarded.add(letter);
        }
        ResolveDeadLettersResponse response = resolve(
                router,
                discard ? QueuesGrpc.getDiscardMethod() : QueuesGrpc.getRedriveMethod(),
                partition,
                scan(partition).addIds(DeadLetterId.newBuilder().setOffset(letter)));
        stage.note(queue.name() + ": " + (discard ? "discard" : "redrive") + " letter " + letter + " -> "
                + response.getResolved());
        if (response.getResolved() > 0) {
            require(
                    !discarded.contains(letter) && !redriven.contains(letter),
                    "Dead letter %s was resolved twice.",
                    letter);
            (discard ? discarded : redriven).add(letter);
        }
    }

    private static ResolveDeadLettersResponse resolve(
            Router router,
            MethodDescriptor<ResolveDeadLettersRequest, ResolveDeadLettersResponse> method,
            TopicPartition partition,
            DeadLetterScan.Builder scan) {
        ResolveDeadLettersResponse response = router.atLeader(
                partition,
                method,
                ResolveDeadLettersRequest.newBuilder().setScan(scan).build());
        response.getFailuresList()
                .forEach(failure -> CallFailure.of(failure.getError()).expect());
        return response;
    }

    private DeadLetterScan.Builder scan(TopicPartition partition) {
        return DeadLetterScan.newBuilder().setQueue(queue.name()).setPartition(partition.partition());
    }

    private List<Long> list(Router router, TopicPartition partition) {
        return router.atLeader(partition, node -> {
            List<Long> letters = new ArrayList<>();
            ByteString cursor = ByteString.EMPTY;
            do {
                ListDeadLettersResponse page = router.call(
                        node,
                        QueuesGrpc.getListDeadLettersMethod(),
                        ListDeadLettersRequest.newBuilder()
                                .setScan(scan(partition).setCursor(cursor).setMax(10))
                                .setPayloads(true)
                                .build());
                page.getFailuresList().forEach(failure -> CallFailure.throwIfSet(failure.getError()));
                page.getLettersList()
                        .forEach(letter -> letters.add(letter.getId().getOffset()));
                cursor = page.getCursor();
            } while (!cursor.isEmpty());
            return letters;
        });
    }

    /**
     * @param letters the entire dead-letter topic
     * @param delivered the redriven records that the queue has leased or dead-lettered
     */
    void check(Router router, List<StoredRecord> letters, List<StoredRecord> delivered) {
        Set<Long> stillDead = new HashSet<>();
        queue.topic.partitions().forEach(partition -> stillDead.addAll(list(router, partition)));
        for (StoredRecord letter : letters) {
            long id = letter.offset();
            String mark = queue.deadLetters().topic() + " 0-" + id;
            List<StoredRecord> copies = delivered.stream()
                    .filter(record -> record.header(BrokerHeaders.REDRIVEN).equals(mark))
                    .toList();
            copies.forEach(copy -> {
                stage.reached("queue: dead letter redriven");
                require(copy.value().equals(letter.value()), "The redrive of %s delivered %s.", letter, copy);
            });
            int ends = copies.size() + (stillDead.remove(id) ? 1 : 0) + (discarded.contains(id) ? 1 : 0);
            require(
                    (ends == 1 || (ends == 0 && maybeDiscarded.contains(id)))
                            && (!redriven.contains(id) || copies.size() == 1),
                    "Dead letter %s has %s outcomes: copies=%s redriven=%s discarded=%s",
                    letter,
                    ends,
                    copies,
                    redriven.contains(id),
                    discarded.contains(id));
        }
        require(stillDead.isEmpty(), "The queue lists dead letters that its dead-letter topic lacks: %s", stillDead);
    }
}
