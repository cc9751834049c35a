package io.gq.simulation.workload.delays;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.ListScheduledResponse;
import io.gq.proto.v1.ScheduledRecord;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Lists what is waiting in a topic. */
final class Waiting {

    /**
     * How early a record may be by the true time: a leader follows its own clock while that is within a second of the majority's.
     */
    static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    private static final int PAGE = 20;

    private Waiting() {}

    static List<ScheduledRecord> in(Router router, Topic topic) {
        return topic.partitions().stream()
                .flatMap(partition -> router.atLeader(partition, node -> at(router, node, partition)).stream())
                .toList();
    }

    private static List<ScheduledRecord> at(Router router, int node, TopicPartition partition) {
        List<ScheduledRecord> records = new ArrayList<>();
        ListScheduledRequest.Builder request =
                ListScheduledRequest.newBuilder().setTopic(partition.topic()).setRecordsMax(PAGE);
        while (true) {
            ListScheduledResponse page = router.call(node, SchedulesGrpc.getListMethod(), request.build());
            if (!page.getPartitionsList().contains(partition.partition())) {
                throw CallFailure.of(ErrorCode.NOT_LEADER, "Broker " + node + " does not lead " + partition + ".");
            }
            for (ScheduledRecord record : page.getRecordsList()) {
                require(
                        record.getDueMs() >= request.getAfter().getDueMs(),
                        "The listing is not ordered by due time: %s",
                        page);
                request.getAfterBuilder()
                        .setDueMs(record.getDueMs())
                        .setPartition(record.getPartition())
                        .setOffset(record.getOffset());
                if (record.getPartition() == partition.partition()) {
                    records.add(record);
                }
            }
            if (!page.getMore()) {
                return records;
            }
        }
    }
}
