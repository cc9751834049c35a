package io.gq.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.NewJob;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.DeadLetterScan;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.PurgeQueueRequest;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueueWorker;
import io.gq.proto.v1.QueueWorkersRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ResolveDeadLettersRequest;
import io.gq.proto.v1.ResolveDeadLettersResponse;
import io.gq.proto.v1.SaveStepsRequest;
import io.gq.proto.v1.SaveStepsResponse;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepToSave;
import io.gq.proto.v1.WorkCredit;
import io.gq.proto.v1.WorkRequest;
import io.gq.proto.v1.WorkResponse;
import io.grpc.stub.BlockingClientCall;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the Queues service guarantees to a plain gRPC client, without the waits and retries of the SDK. */
@Tag("cluster")
@SharedCluster
class QueueProtocolTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    private final Map<Integer, RawClient> clients = new ConcurrentHashMap<>();
    private ClusterFixture cluster;
    private Topics topics;

    @BeforeEach
    void connect(ClusterFixture shared) {
        cluster = shared;
        topics = new Topics(shared);
    }

    @AfterEach
    void disconnect() {
        clients.values().forEach(RawClient::close);
    }

    @Test
    void shouldDeliverARecordThatIsProducedRightAfterCreate() {
        topics.create("prompt", 1, 3);
        int leader = topics.leader("prompt", 0).node();
        for (int i = 0; i < 6; i++) {
            String name = "prompt-" + i;
            queues(1 + i % 3)
                    .create(queue("prompt")
                            .setName(name)
                            .setDeadLetterTopic("prompt-dead")
                            .build());
            long offset = client(leader)
                    .produce("prompt", 0, Topics.batch(new byte[1]), LONG)
                    .getBaseOffset();

            assertThat(lease(leader, name, 10_000))
                    .extracting(LeasedRecords::getFromOffset)
                    .containsExactly(offset);
        }
        ListQueuesResponse page = queues(1)
                .list(ListQueuesRequest.newBuilder()
                        .setAfter("prompt-1")
                        .setMax(2)
                        .build());
        assertThat(page.getQueuesList()).extracting(QueueInfo::getName).containsExactly("prompt-2", "prompt-3");
        assertThat(page.getMore()).isTrue();
    }

    @Test
    void shouldApplySettlementsBeforeTheStepsOfTheirRequest() {
        try (GqClient sdk = cluster.connect()) {
            sdk.jobs("carried").create(1).enqueueAll(List.of(NewJob.ofText("a", ""), NewJob.ofText("b", "")));
        }
        int leader = topics.leader("carried", 0).node();
        long token = lease(leader, "carried", 10_000).get(0).getToken();
        StepToSave.Builder step = StepToSave.newBuilder()
                .setKind(StepKind.STEP_KIND_STEP)
                .setName("s")
                .setToken(token);
        Settlement.Builder acknowledge = Settlement.newBuilder()
                .setKind(SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE)
                .setToken(token);
        SaveStepsRequest.Builder request = SaveStepsRequest.newBuilder().setQueue("carried");

        SaveStepsResponse response = queues(leader)
                .saveSteps(request.clone()
                        .addSteps(step.setOffset(0))
                        .addSteps(step.setOffset(1))
                        .addSettlements(acknowledge.setFromOffset(0).setToOffset(1))
                        .addSettlements(acknowledge.setFromOffset(7).setToOffset(8))
                        .build());

        assertThat(response.getStepsList())
                .extracting(saved -> saved.getError().getName())
                .containsExactly("LEASE_LOST", "");
        assertThat(response.getSettled().getErrorsList())
                .extracting(error -> error.getName())
                .containsExactly("", "LEASE_LOST");
        SaveStepsResponse withoutSteps = queues(leader)
                .saveSteps(request.addSettlements(acknowledge.setFromOffset(1).setToOffset(2))
                        .build());
        assertThat(withoutSteps.getSettled().getErrors(0).getName()).isEmpty();
        assertThat(depth(leader, "carried").getAcknowledged()).isEqualTo(2);
    }

    @Test
    void shouldLeaseWithinTheCreditOfAStreamAndSettleOnIt() throws Exception {
        topics.create("streamed", 1, 3);
        int leader = topics.leader("streamed", 0).node();
        queues(leader).create(queue("streamed").build());
        LeaseRequest.Builder open = LeaseRequest.newBuilder()
                .setQueue("streamed")
                .setWorker("w")
                .setRecordsMax(10)
                .setWaitMs(60_000);
        assertThatThrownBy(() -> work(leader, WorkRequest.newBuilder()).read()).hasMessageContaining("must have open");
        assertThatThrownBy(() ->
                        work(leader, WorkRequest.newBuilder().setOpen(open)).read())
                .hasMessageContaining("call: 0");

        var stream = work(
                leader,
                WorkRequest.newBuilder()
                        .setOpen(open.setCall(5))
                        .setCredit(WorkCredit.newBuilder().setLimit(1)));
        assertThat(stream.read()).isEqualTo(WorkResponse.getDefaultInstance());
        topics.produce("streamed", 0, Topics.batch(new byte[1]));
        topics.produce("streamed", 0, Topics.batch(new byte[1]));
        LeasedRecords leased = stream.read().getLease().getRecords(0);
        assertThat(leased.getToOffset()).isOne();

        WorkRequest.Builder acknowledge =
                WorkRequest.newBuilder().setSettleId(9).setDeferrable(true);
        acknowledge
                .addSettlementsBuilder()
                .setKind(SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE)
                .setToOffset(1)
                .setToken(leased.getToken());
        stream.write(acknowledge.build());
        WorkResponse settled = stream.read();
        assertThat(settled.hasLease()).isFalse();
        assertThat(settled.getSettled(0).getSettleId()).isEqualTo(9);
        assertThat(settled.getSettled(0).getResult().getErrors(0).getName()).isEmpty();
        stream.halfClose();
        assertThat(stream.read()).isNull();
        assertThat(lease(leader, "streamed", 10_000))
                .extracting(LeasedRecords::getFromOffset)
                .containsExactly(1L);
    }

    private BlockingClientCall<WorkRequest, WorkResponse> work(int node, WorkRequest.Builder first) throws Exception {
        var stream = QueuesGrpc.newBlockingV2Stub(client(node).channel())
                .withDeadlineAfter(LONG.toSeconds(), TimeUnit.SECONDS)
                .work();
        stream.write(first.build());
        return stream;
    }

    @Test
    void shouldValidateWithoutCreatingAnything() {
        CreateQueueRequest.Builder request = queue("unborn").setValidateOnly(true);

        assertThat(queues(1).create(request.build()).hasQueue()).isFalse();
        assertThatThrownBy(() -> queues(1).create(request.setLeaseMs(1).build()))
                .hasMessageContaining("lease: 1 ms");
        assertThat(client(1)
                        .admin()
                        .listTopics(ListTopicsRequest.getDefaultInstance())
                        .toString())
                .doesNotContain("unborn");
    }

    @Test
    void shouldKeepConcurrentAltersAndObeyThemOnReturn() {
        int leader = create(queue("altered"));
        topics.append("altered", 0, new byte[1]);
        List<AlterQueueRequest.Builder> changes =
                List.of(alter().setPaused(true), alter().setLeaseMs(77_000), alter().setAttemptsMax(9));

        concurrently(3, i -> queues(i + 1).alter(changes.get(i).build()));

        assertThat(lease(leader, "altered", 0)).isEmpty();
        assertThat(queues(leader)
                        .workers(QueueWorkersRequest.newBuilder()
                                .setQueue("altered")
                                .build())
                        .getWorkersList())
                .extracting(QueueWorker::getName)
                .containsExactly("raw");
        assertThat(queues(1 + leader % 3)
                        .alter(alter().setPaused(false).build())
                        .getQueue()
                        .getAttemptsMax())
                .isEqualTo(9);
        assertThat(lease(leader, "altered", 10_000))
                .extracting(LeasedRecords::getLeaseMs)
                .containsExactly(77_000L);
    }

    @Test
    void shouldRecreateADeletedDeadLetterTopicAndRedriveEachLetterOnce() {
        int leader = create(queue("doomed"));
        kill(leader, 1);
        await().atMost(LONG).until(() -> depth(leader, "doomed").getBuried() == 1);
        topics.delete("doomed-dead");

        kill(leader, 300);
        await().atMost(LONG).until(() -> depth(leader, "doomed").getBuried() == 301);

        assertThat(concurrently(2, i -> redriveAll(leader)).stream()
                        .mapToInt(i -> i)
                        .sum())
                .isEqualTo(300);
        assertThat(depth(leader, "doomed").getReady()).isEqualTo(300);
        await().atMost(LONG).until(() -> depth(leader, "doomed").getDeadLetters() == 0);
    }

    @Test
    void shouldPageJobsByCountAndSizeAndPurgeThem() {
        topics.create("paged", 1, 3, Map.of("deduplication_enabled", "true"));
        queues(1).create(queue("paged").setJobs(true).setPriorities(true).build());
        int leader = topics.leader("paged", 0).node();
        List<String> ids = List.of("a", "b", "c", "d", "e");
        ids.forEach(id -> assertThat(enqueue(id).getKnownRecordsList()).isEmpty());
        assertThat(enqueue("c").getKnownRecordsList()).containsExactly(0);

        assertThat(pages(leader, JobsRequest.newBuilder().setMax(2))).containsExactly("ab", "cd", "e");
        assertThat(pages(leader, JobsRequest.newBuilder().addAllIds(ids).setPayloads(true)))
                .containsExactly("abc", "de");

        assertThat(queues(leader)
                        .purge(PurgeQueueRequest.newBuilder().setQueue("paged").build())
                        .getPurged())
                .isEqualTo(5);
        assertThat(pages(leader, JobsRequest.newBuilder().setMax(9).setState(JobState.JOB_STATE_CANCELLED)))
                .containsExactly("abcde");
    }

    private ProduceResponse enqueue(String id) {
        List<RecordHeader> headers = List.of(new RecordHeader(BrokerHeaders.ID, UTF_8.encode(id)));
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.ZSTD, 256);
        batch.append(1, UTF_8.encode(id), ByteBuffer.allocate(800_000), headers);
        return topics.produce("paged", 0, batch.build());
    }

    private List<String> pages(int leader, JobsRequest.Builder request) {
        List<String> pages = new ArrayList<>();
        do {
            JobsResponse page = queues(leader).jobs(request.setQueue("paged").build());
            pages.add(page.getJobsList().stream().map(JobInfo::getId).collect(Collectors.joining()));
            request.clearFromOffsets().putAllFromOffsets(page.getNextOffsetsMap());
        } while (request.getFromOffsetsCount() > 0);
        return pages;
    }

    private int redriveAll(int leader) {
        DeadLetterScan.Builder scan =
                DeadLetterScan.newBuilder().setQueue("doomed").setMax(50);
        int resolved = 0;
        do {
            ResolveDeadLettersResponse page = queues(leader)
                    .redrive(
                            ResolveDeadLettersRequest.newBuilder().setScan(scan).build());
            resolved += page.getResolved();
            scan.setCursor(page.getCursor());
        } while (!scan.getCursor().isEmpty());
        return resolved;
    }

    private void kill(int leader, int records) {
        topics.produce("doomed", 0, Topics.batch(new byte[records][1]));
        SettleRequest.Builder request = SettleRequest.newBuilder().setQueue("doomed");
        for (LeasedRecords leased : lease(leader, "doomed", 10_000)) {
            request.addSettlementsBuilder()
                    .setKind(SettlementKind.SETTLEMENT_KIND_REJECT)
                    .setFromOffset(leased.getFromOffset())
                    .setToOffset(leased.getToOffset())
                    .setToken(leased.getToken());
        }
        queues(leader).settle(request.build());
    }

    private QueuePartitionDepth depth(int leader, String queue) {
        return queues(leader)
                .depth(QueueDepthRequest.newBuilder().setQueue(queue).build())
                .getPartitions(0);
    }

    private List<LeasedRecords> lease(int leader, String queue, int waitMs) {
        return queues(leader)
                .lease(LeaseRequest.newBuilder()
                        .setQueue(queue)
                        .setWorker("raw")
                        .setRecordsMax(1_000)
                        .setBytesMax(1 << 20)
                        .setWaitMs(waitMs)
                        .build())
                .getRecordsList();
    }

    /** Returns the leader of the queue's only partition. */
    private int create(CreateQueueRequest.Builder queue) {
        topics.create(queue.getTopic(), 1, 3);
        int leader = topics.leader(queue.getTopic(), 0).node();
        queues(leader).create(queue.build());
        return leader;
    }

    private static CreateQueueRequest.Builder queue(String name) {
        return CreateQueueRequest.newBuilder().setName(name).setTopic(name);
    }

    private static AlterQueueRequest.Builder alter() {
        return AlterQueueRequest.newBuilder().setName("altered");
    }

    private static <T> List<T> concurrently(int calls, IntFunction<T> call) {
        List<CompletableFuture<T>> started = IntStream.range(0, calls)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> call.apply(i), task -> new Thread(task).start()))
                .toList();
        return started.stream().map(CompletableFuture::join).toList();
    }

    private QueuesGrpc.QueuesBlockingStub queues(int node) {
        return QueuesGrpc.newBlockingStub(client(node).channel()).withDeadlineAfter(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private RawClient client(int node) {
        return clients.computeIfAbsent(node, n -> new RawClient(cluster.node(n).address()));
    }
}
