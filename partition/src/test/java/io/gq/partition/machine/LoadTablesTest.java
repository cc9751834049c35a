package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DirectJobs.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.queue.Job;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.Settlement;
import io.gq.core.record.Compression;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.half.HalfMessageLeader;
import io.gq.partition.leader.load.LoadProposer;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.load.LoadRows;
import io.gq.partition.state.load.RowTranslation;
import io.gq.partition.table.Row;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LoadTablesTest {

    private static final LeaseRequest LEASE = new LeaseRequest("new", 0, 100, 1 << 20, Set.of(), Set.of(), false);

    @Test
    void shouldRestoreJobsWithoutTheirLeasesAndUnderNewIds() throws IOException {
        DirectJobs source = new DirectJobs(3);
        source.enqueue(job("done"), job("dead"), job("redriven"), job("running"), job("pending"));
        source.runNext(Settlement.Kind.ACKNOWLEDGE, "result");
        source.runNext(Settlement.Kind.REJECT, "broken");
        source.runNext(Settlement.Kind.REJECT, "broken");
        source.copyLetters();
        assertThat(source.direct.lease("old", 1)).hasSize(1);
        source.direct
                .queue
                .letters()
                .redrive(DirectJobs.redriven(2, "redriven"))
                .join();
        LoadedPartition target = new LoadedPartition(new DirectGroup(), source.direct.clock);
        target.configure(
                new ConfigBuilder(source.direct.group.config).loading(true).build());

        target.restore(source.direct.group);
        target.open();

        QueueLeader queue = target.queue(DirectJobs.JOBS);
        assertThat(target.machine().queues().ids())
                .containsExactly(RowTranslation.queueId(DirectQueue.ID, LoadedPartition.TOPIC));
        assertThat(queue.jobs().find("done", null, true)).extracting(Job::state).containsExactly(Job.State.COMPLETED);
        assertThat(queue.jobs().find("running", null, true))
                .extracting(Job::state)
                .containsExactly(Job.State.PENDING);
        assertThat(DirectQueue.offsets(queue.lease(LEASE).join())).containsExactlyInAnyOrder(3L, 4L, 5L);
        assertThat(target.appender
                        .append(DelayedPartition.batch(Compression.NONE, List.of(job("pending"))))
                        .join()
                        .known())
                .containsExactly(0);

        LetterId letter =
                new LetterId(LoadedPartition.LETTERS, 0, DirectQueue.letter(1).offset());
        assertThat(queue.letters().list(null, 10)).containsExactly(letter);
        assertThat(queue.letters().discard(List.of(letter)).join()).isEqualTo(1);
        assertThat(queue.jobs().find("dead", null, true)).extracting(Job::state).containsExactly(Job.State.CANCELLED);

        queue.drop(1).join(); // by metadata far older than the source's
        assertThat(target.machine().queues().ids()).isEmpty();
    }

    @Test
    void shouldDeliverDelayedRecordsOnceAndOnlyAfterOpening() throws IOException {
        DelayedPartition source = new DelayedPartition(3);
        source.send(DelayedPartition.delayed("early", 1_000), DelayedPartition.delayed("late", 60_000));
        source.pass(2_000);
        assertThat(source.values()).containsExactly("early");
        LoadedPartition target = new LoadedPartition(new DirectGroup(), source.clock);

        target.restore(source.group);
        target.clock.advance(Duration.ofMinutes(2));
        assertThat(target.dispatcher().due(target.clock.millis())).isFalse();
        target.open();
        assertThat(target.dispatcher().due(target.clock.millis())).isTrue();
        target.dispatcher().deliverDue();

        assertThat(target.records().values()).containsExactly("early=early", "late=late");
    }

    @Test
    void shouldKeepHalfMessagesUndecidedAndForgetOpenTransactions() throws IOException {
        DelayedPartition source = new DelayedPartition(3);
        HalfMessageId id = new HalfMessageId("shop", "1");
        new HalfMessageLeader(
                        new LeaderContext(source.group.machine, source.group, source.clock),
                        source.appender,
                        PartitionMetrics.NONE)
                .prepare(id, CheckPolicy.DEFAULT, KeyedLog.batch(Compression.NONE, List.of("k=half")))
                .join();
        source.appender
                .appendInTransaction(LoadedPartition.at(0, "k=open"), "id", () -> CompletableFuture.completedFuture(1L))
                .join();
        LoadedPartition target = new LoadedPartition();
        target.load(0, 2, source.group.machine.readCommitted(0, 1 << 20).batches())
                .join();

        target.restore(source.group);
        target.open();
        new HalfMessageLeader(
                        new LeaderContext(target.machine(), target.group, target.clock),
                        target.appender,
                        PartitionMetrics.NONE)
                .commit(id)
                .join();

        assertThat(target.records()).isEqualTo(Map.of(2L, "k=half"));
        assertThat(target.machine().lastStableOffset()).isEqualTo(3);
    }

    @Test
    void shouldAcceptNothingElseWhileRowsAreMissing() {
        DirectQueue source = new DirectQueue(3);
        source.append(1, 3);
        source.lease("old", 1);
        List<Row> rows = LoadedPartition.rowsOf(source.group);
        LoadedPartition target = new LoadedPartition();
        target.copyRecords(source.group.machine);
        target.put(0, rows.subList(0, 1), false).join();

        assertFails(target.put(2, rows.subList(2, 3), false), ErrorCode.LOAD_MISMATCH);
        assertFails(target.put(0, List.of(), true), ErrorCode.LOAD_MISMATCH);
        assertFails(
                target.loads.putRows(
                        new RowTranslation.SourceRows(4, 1, ByteBuffer.allocate(0), true, Map.of()),
                        LoadedPartition.TOPIC),
                ErrorCode.LOAD_MISMATCH);
        assertFails(target.load(3, 4), ErrorCode.LOAD_MISMATCH);
        assertThat(new RetentionProposer(new LeaderContext(target.machine(), target.group, target.clock), 0)
                        .trimTo(2)
                        .join()
                        .error())
                .isEqualTo(ErrorCode.TOPIC_LOADING);
        target.configure(new ConfigBuilder(target.group.config).loading(false).build());
        assertFails(target.appender.append(PartitionWorkload.batch(1, 1, -1, -1)), ErrorCode.TOPIC_LOADING);
    }

    @Test
    void shouldDiscardReplicatedRowsThatCannotBeInterpreted() throws IOException {
        LoadedPartition target = new LoadedPartition();
        target.load(0, 1, LoadedPartition.at(0, "a=1")).join();

        assertThatThrownBy(() -> target.put(0, List.of(new Row(new byte[] {'Q', 1}, new byte[0])), true))
                .hasMessageContaining("Table row 0 is invalid");
        assertThatThrownBy(() -> target.put(0, List.of(new Row(new byte[] {'L'}, new byte[] {99})), true))
                .hasMessageContaining("newer version");
        LoadRows unchecked = new LoadRows(1, 0, 1, true, List.of(new Row(new byte[] {'I'}, new byte[1])));
        assertThat(target.group
                        .propose(CommandCodec.encode(new PartitionCommand.Load(1, unchecked)), null)
                        .join()
                        .error())
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        target.machine().checkpoint();
        target.restart();

        assertThat(target.loads.progress()).isEqualTo(new LoadProposer.Progress(0, 1, 0, false));
        assertThat(target.machine().upgraded()).isTrue();
    }

    @Test
    void shouldEncodeTheCommandAsReleased() throws Exception {
        PartitionCommand command = new PartitionCommand.Load(
                1, new LoadRows(2, 3, 4, true, List.of(new Row(new byte[] {'w'}, new byte[] {5}))));
        ByteBuffer encoded = CommandCodec.encode(command);

        assertThat(encoded)
                .isEqualTo(ByteBuffer.wrap(HexFormat.of()
                        .parseHex("0128" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0000000401"
                                + "00000001" + "0000000177" + "0000000105")));
        assertThat(CommandCodec.decode(encoded)).isEqualTo(command);
    }
}
