package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.StepValue;
import io.gq.core.record.Compression;
import io.gq.core.record.Debounce;
import io.gq.core.replication.LogPosition;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteId;
import io.gq.core.service.ScheduleService.Status;
import io.gq.fuzz.Bounded;
import io.gq.fuzz.Input;
import io.gq.partition.log.CleaningProgress;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.BatchDescriptor;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.MalformedCommandException;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.content.IdCommand;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.half.HalfChange;
import io.gq.partition.state.half.HalfCommand;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueLayout;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.Series;
import io.gq.partition.state.route.RouteCommand;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.state.route.RouteVersion;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.state.transaction.TransactionTag;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;

/** Commands in a partition's Raft log, and what a replica that wants a snapshot says it holds. */
public final class CommandCodecFuzzTest {

    private static final QueueId QUEUE = new QueueId(new UUID(1, 2));
    private static final OffsetRange RANGE = new OffsetRange(3, 5);
    private static final QueueLayout LAYOUT = new QueueLayout(true, false, true, new KeyLimits(6, 7));
    private static final Mark MARK = new Mark(8, true, 9, "a", "b", "c", "d", false);
    private static final LetterId LETTER = new LetterId(new TopicId(new UUID(10, 11)), 12, 13);

    public static Map<String, byte[]> seeds() {
        Map<String, byte[]> seeds = new TreeMap<>();
        var plain = new BatchDescriptor(100, 2, 5, -1, (short) -1, -1);
        var idempotent = new BatchDescriptor(61, 1, 6, 42, (short) 3, 17);
        var append = new PartitionCommand.Append(9, 4, 1000, 1003, 161, 0x1234, 50, List.of(plain, idempotent));
        seeds.put("command/append", Input.array(CommandCodec.encode(append)));
        seeds.put("command/append-inline", Input.array(CommandCodec.encode(append.inline(ByteBuffer.allocate(161)))));
        List<BatchDescriptor> tagged = List.of(
                plain.in(TransactionTag.marker(42, 6, true)),
                idempotent.in(new TransactionTag(TransactionTag.Kind.RECORDS, 42, 7, "id")));
        seeds.put(
                "command/append-transaction",
                Input.array(
                        CommandCodec.encode(new PartitionCommand.Append(9, 4, 1000, 1003, 161, 0x1234, 50, tagged))));
        var trim = new PartitionCommand.Trim(9, 500, 3);
        seeds.put("command/trim", Input.array(CommandCodec.encode(trim)));
        seeds.put("command/trim-padded", Input.array(CommandCodec.encodePadded(trim, 40)));
        seeds.put(
                "command/trim-versioned",
                Input.array(CommandCodec.encode(new PartitionCommand.Trim(9, 500, 3, false, 7))));
        seeds.put(
                "command/compact-versioned", Input.array(CommandCodec.encode(new PartitionCommand.Compact(9, 500, 7))));
        var extent = new Extent(new ExtentName(1, 2, 3), 4, 5, 6, 7, 8, 9);
        seeds.put(
                "command/tier-uploaded",
                Input.array(CommandCodec.encode(new PartitionCommand.Tier(9, new TierCommand.Uploaded(extent)))));
        var half = new HalfMessageId("g", "i");
        List<AppendEffect> halves = List.of(
                new AppendEffect.Half(new HalfChange.Prepare(half, 1000, 39, 5, 6, CheckPolicy.DEFAULT)),
                new AppendEffect.Half(new HalfChange.Decide(half, 1002, true)));
        seeds.put("command/append-half", Input.array(CommandCodec.encode(append.with(halves))));
        var grant = new QueueCommand(QUEUE, 7, List.of(new QueueStep.Grant(RANGE, "w", 1, 2, false, true)));
        seeds.put(
                "command/append-queues",
                Input.array(CommandCodec.encode(append.with(List.of(new AppendEffect.Queue(grant))))));
        var postpone = new PartitionCommand.Half(9, new HalfCommand.Postpone(half, 1, 2));
        seeds.put("command/half-postpone", Input.array(CommandCodec.encode(postpone)));
        var route = new RouteId(new UUID(1, 2));
        var destination = new RouteVersion.Destination(1, 2, true);
        var version = new RouteVersion(
                3,
                new RouteDefinition(List.of(new RouteDefinition.Rule("c", "a")), true, "a", "d"),
                Map.of("a", destination, "d", destination));
        seeds.put(
                "command/route-revise",
                Input.array(CommandCodec.encode(
                        new PartitionCommand.Routing(9, new RouteCommand.Revise(route, true, version)))));
        seeds.put(
                "command/append-routed",
                Input.array(
                        CommandCodec.encode(append.with(List.of(new AppendEffect.Route(new RouteMark(route, 4, 5)))))));
        seeds.put("held/whole", Input.array(new SnapshotProgress(10, 12, 20, 7).encode()));
        tableCommands(append)
                .forEach((name, command) -> seeds.put("command/" + name, Input.array(CommandCodec.encode(command))));
        return seeds;
    }

    private static Map<String, PartitionCommand> tableCommands(PartitionCommand.Append append) {
        var content = new Content(4, 5);
        var withIds = append.with(List.of(new AppendEffect.Ids(new IdChanges(
                List.of(new IdChanges.Placed(0, IdChanges.Kind.WINDOWED, content)),
                List.of(new IdChanges.Skipped(1, 2, false, new IdChanges.Redrive(QUEUE, LETTER, content)))))));
        var id = new RecordIds.Id(3, content, new Content(4, 6), RecordIds.Mode.NEW);
        List<QueueStep> level2 =
                List.of(new QueueStep.Grant(RANGE, "w", 1, 2, false, false), new QueueStep.Retry(RANGE, 1, 2, "c"));
        var named = new DelayEntry(
                1,
                2,
                3,
                Compression.NONE,
                true,
                new DelayEntry.Copy(4, 5, 6),
                new DelayEntry.Named("n", 7, new UUID(8, 9), 10, 11));
        var withStatus = new DelayEntry(
                1,
                2,
                3,
                Compression.NONE,
                true,
                null,
                new DelayEntry.Named("n", 7, new UUID(8, 9), 10, 11).with(new Status(true, true, 12, 13), 14),
                new DelayEntry.Batches("m", "a"));
        List<QueueStep> level4 = List.of(
                new QueueStep.Enter(
                        OffsetRange.of(3),
                        List.of(new Mark(8, true, 9, "a", "b", "c", "d", false, true, "e", null)),
                        KeyLimits.NONE),
                new QueueStep.ForgetBatch("e", 1));
        var delays = new DelayChanges(
                1,
                List.of(),
                List.of(named),
                List.of(12L),
                List.of(new DelayChanges.CancelledJob(12, MARK)),
                List.of(13L),
                14);
        return Map.of(
                "append-ids",
                withIds,
                "append-ids-inline",
                withIds.with(List.of(new AppendEffect.Delay(delays))).inline(ByteBuffer.allocate(161)),
                "ids-sweep",
                new PartitionCommand.Ids(9, new IdCommand.Sweep(2, 3)),
                "ids-backfill",
                new PartitionCommand.Ids(9, new IdCommand.Backfill(4, List.of(id))),
                "delay",
                new PartitionCommand.Delay(9, delays),
                "delay-level-4",
                new PartitionCommand.Delay(
                        9, new DelayChanges(1, List.of(), List.of(withStatus), List.of(), List.of(), List.of(), 0)),
                "queue-level-4",
                new PartitionCommand.Queue(9, new QueueCommand(QUEUE, 7, level4), true),
                "queue-level-5",
                new PartitionCommand.Queue(9, new QueueCommand(QUEUE, 7, workflowSteps()), true),
                "queue-level-2",
                new PartitionCommand.Queue(9, new QueueCommand(QUEUE, 7, level2), false),
                "queue-level-3",
                new PartitionCommand.Queue(9, new QueueCommand(QUEUE, 7, everyStep()), true));
    }

    private static List<QueueStep> workflowSteps() {
        Series series = new Series(new UUID(1, 2), new Debounce(3, OptionalLong.of(4)));
        return List.of(
                new QueueStep.Enter(
                        OffsetRange.of(3),
                        List.of(new Mark(8, false, 0, "", "b", "c", "d", false, true, "", series)),
                        KeyLimits.NONE),
                new QueueStep.Save(RANGE, 1, JobStep.Kind.CHILDREN, "n", new StepValue("v", true), 2, "b", true),
                new QueueStep.Signal(RANGE, "n", StepValue.TRUE),
                new QueueStep.EndChildren(new BatchResult("b", 1, 2, 3)),
                new QueueStep.CopyRecord(1, 2, 3, 0, ByteBuffer.wrap(new byte[] {4, 5, 6})));
    }

    private static List<QueueStep> everyStep() {
        return List.of(
                new QueueStep.Open(1, 2),
                new QueueStep.Drop(1),
                new QueueStep.Tick(),
                new QueueStep.Configure(LAYOUT),
                new QueueStep.Enter(RANGE, List.of(MARK, Mark.NONE), KeyLimits.NONE),
                new QueueStep.Reindex(RANGE, LAYOUT, List.of(new QueueStep.Marked(4, MARK))),
                new QueueStep.Grant(RANGE, "w", 1, 2, false, true),
                new QueueStep.Acknowledge(RANGE, 1, "ü"),
                new QueueStep.Release(RANGE, 1, 6, 2),
                new QueueStep.ReleaseCall(1, 2),
                new QueueStep.Retry(RANGE, 1, 2, "c"),
                new QueueStep.Extend(RANGE, 1, 2, "p", true),
                new QueueStep.Bury(RANGE, 1, "c"),
                new QueueStep.GiveUp(RANGE, "c"),
                new QueueStep.Copied(RANGE, LETTER),
                new QueueStep.Cancel(RANGE),
                new QueueStep.Purge(RANGE),
                new QueueStep.RunNow(RANGE),
                new QueueStep.Sweep(1),
                new QueueStep.RemoveLetter(LETTER, true),
                new QueueStep.AdoptLetter(LETTER, 1),
                new QueueStep.FinishAdoption());
    }

    @FuzzTest
    void command(byte[] data) throws Exception {
        Bounded.check((1 << 20) + 16L * data.length, () -> {
            try {
                PartitionCommand command = CommandCodec.decode(ByteBuffer.wrap(data));
                assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
                if (command instanceof PartitionCommand.Append append) {
                    assertThat(append.endOffset()).isGreaterThan(append.baseOffset());
                    assertThat(append.payloadBytes()).isPositive();
                    assertThat(append.stored(1, 1).length()).isEqualTo(append.payloadBytes());
                }
            } catch (MalformedCommandException expected) {
                assertThat(expected).hasMessageStartingWith("command: ");
            }
        });
    }

    @FuzzTest
    void held(byte[] data) {
        try {
            SnapshotProgress held = SnapshotProgress.decode(ByteBuffer.wrap(data));
            assertThat(Input.array(held.encode())).isEqualTo(data);
            held.copyFrom(new SnapshotFrames.Manifest(LogPosition.NONE, 5, 50, 0, 0, 0, CleaningProgress.NONE));
        } catch (IOException expected) {
            assertThat(expected).hasMessageStartingWith("held: ");
        }
    }
}
