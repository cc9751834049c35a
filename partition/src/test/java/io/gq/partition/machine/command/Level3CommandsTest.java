package io.gq.partition.machine.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.StepValue;
import io.gq.core.record.Debounce;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.content.IdCommand;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueLayout;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.Series;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Raft logs hold these bytes, so they must keep their meaning. */
class Level3CommandsTest {

    private static final QueueId QUEUE = new QueueId(new UUID(1, 2));
    private static final String QUEUE_HEX = "0000000000000001 0000000000000002";
    private static final OffsetRange RANGE = new OffsetRange(3, 5);
    private static final String RANGE_HEX = "0000000000000003 0000000000000005";
    private static final QueueLayout LAYOUT = new QueueLayout(true, false, true, new KeyLimits(6, 7));
    private static final String LAYOUT_HEX = "01 00 01 00000006 0000000000000007";
    private static final Mark MARK = new Mark(8, true, 9, "a", "b", "c", "d", false);
    private static final String MARK_HEX = "03 0000000000000008 09 0001 61 0001 62 0001 63 0001 64";
    private static final LetterId LETTER = new LetterId(new TopicId(new UUID(10, 11)), 12, 13);
    private static final String LETTER_HEX = "000000000000000a 000000000000000b 0000000c 000000000000000d";
    private static final Content CONTENT = new Content(14, 15);
    private static final String CONTENT_HEX = "000000000000000e 000000000000000f";

    private record Golden(QueueStep step, String hex) {}

    private static Golden golden(QueueStep.Kind kind) {
        return switch (kind) {
            case OPEN -> new Golden(new QueueStep.Open(1, 2), "00 0000000000000001 0000000000000002");
            case DROP -> new Golden(new QueueStep.Drop(1), "01 0000000000000001");
            case TICK -> new Golden(new QueueStep.Tick(), "02");
            case CONFIGURE -> new Golden(new QueueStep.Configure(LAYOUT), "03" + LAYOUT_HEX);
            case ENTER ->
                new Golden(
                        new QueueStep.Enter(RANGE, List.of(MARK, Mark.NONE), KeyLimits.NONE),
                        "04" + RANGE_HEX + "00000002" + MARK_HEX + "0c 00 0000 0000 0000");
            case REINDEX ->
                new Golden(
                        new QueueStep.Reindex(RANGE, LAYOUT, List.of(new QueueStep.Marked(4, MARK))),
                        "05" + RANGE_HEX + LAYOUT_HEX + "00000001 0000000000000004" + MARK_HEX);
            case GRANT ->
                new Golden(
                        new QueueStep.Grant(RANGE, "w", 1, 2, false, true),
                        "06" + RANGE_HEX + "0001 77 0000000000000001 0000000000000002 00 01");
            case ACKNOWLEDGE ->
                new Golden(new QueueStep.Acknowledge(RANGE, 1, "ü"), "07" + RANGE_HEX + "0000000000000001 0002 c3bc");
            case RELEASE ->
                new Golden(
                        new QueueStep.Release(RANGE, 1, 6, 2),
                        "08" + RANGE_HEX + "0000000000000001 0000000000000006 02");
            case RELEASE_CALL -> new Golden(new QueueStep.ReleaseCall(1, 2), "09 0000000000000001 0000000000000002");
            case RETRY ->
                new Golden(
                        new QueueStep.Retry(RANGE, 1, 2, "c"),
                        "0a" + RANGE_HEX + "0000000000000001 0000000000000002 0001 63");
            case EXTEND ->
                new Golden(
                        new QueueStep.Extend(RANGE, 1, 2, "p", true),
                        "0b" + RANGE_HEX + "0000000000000001 0000000000000002 0001 70 01");
            case BURY -> new Golden(new QueueStep.Bury(RANGE, 1, "c"), "0c" + RANGE_HEX + "0000000000000001 0001 63");
            case GIVE_UP -> new Golden(new QueueStep.GiveUp(RANGE, "c"), "0d" + RANGE_HEX + "0001 63");
            case COPIED -> new Golden(new QueueStep.Copied(RANGE, LETTER), "0e" + RANGE_HEX + "01" + LETTER_HEX);
            case CANCEL -> new Golden(new QueueStep.Cancel(RANGE), "0f" + RANGE_HEX);
            case PURGE -> new Golden(new QueueStep.Purge(RANGE), "10" + RANGE_HEX);
            case RUN_NOW -> new Golden(new QueueStep.RunNow(RANGE), "11" + RANGE_HEX);
            case SWEEP -> new Golden(new QueueStep.Sweep(1), "12 0000000000000001");
            case REMOVE_LETTER -> new Golden(new QueueStep.RemoveLetter(LETTER, true), "13" + LETTER_HEX + "01");
            case ADOPT_LETTER ->
                new Golden(new QueueStep.AdoptLetter(LETTER, 1), "14" + LETTER_HEX + "0000000000000001");
            case FINISH_ADOPTION -> new Golden(new QueueStep.FinishAdoption(), "15");
            case DETACH_LETTER -> new Golden(new QueueStep.DetachLetter(LETTER), "17" + LETTER_HEX);
            case ATTACH_LETTER ->
                new Golden(new QueueStep.AttachLetter(LETTER, LETTER), "18" + LETTER_HEX + LETTER_HEX);
            case FORGET_LETTER -> new Golden(new QueueStep.ForgetLetter(LETTER), "19" + LETTER_HEX);
            case FORGET_BATCH -> new Golden(new QueueStep.ForgetBatch("b", 2), "1a 0001 62 0000000000000002");
            case OPEN_RANGE ->
                new Golden(new QueueStep.OpenRange(1, 2, 3), "1b 0000000000000001 0000000000000002 0000000000000003");
            case REMEMBER -> new Golden(new QueueStep.Remember(), "1c");
            case SALT -> new Golden(new QueueStep.Salt(1), "16 00000001");
            case SAVE ->
                new Golden(
                        new QueueStep.Save(
                                RANGE, 1, JobStep.Kind.CHILDREN, "n", new StepValue("v", true), 2, "b", false),
                        "1d" + RANGE_HEX + "0000000000000001 04 0001 6e 0001 76 01 0000000000000002 0001 62 00");
            case SIGNAL ->
                new Golden(
                        new QueueStep.Signal(RANGE, "n", new StepValue("v", false)),
                        "1e" + RANGE_HEX + "0001 6e 0001 76 00");
            case END_CHILDREN ->
                new Golden(
                        new QueueStep.EndChildren(new BatchResult("b", 1, 2, 3)),
                        "1f 0001 62 0000000000000001 0000000000000002 0000000000000003");
            case COPY_RECORD ->
                new Golden(
                        new QueueStep.CopyRecord(1, 2, 3, 4, ByteBuffer.wrap(new byte[] {5})),
                        "20 0000000000000001 00000002 00000003 00000004 00000001 05");
        };
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheBytesOfEveryStep(QueueStep.Kind kind) throws Exception {
        assertThat(golden(kind).step().kind()).isEqualTo(kind);
        assertEncoding(golden(kind));
    }

    @Test
    void shouldKeepTheBytesOfStepsWithoutTheirOptionalParts() throws Exception {
        assertEncoding(new Golden(QueueStep.Enter.skip(3, 5), "04" + RANGE_HEX + "00000000"));
        assertEncoding(new Golden(new QueueStep.Copied(RANGE, null), "0e" + RANGE_HEX + "00"));
    }

    @Test
    void shouldKeepTheBytesOfTimedMarksAndLongResults() throws Exception {
        Mark mark = new Mark(Mark.NO_KEY, false, 0, "", "", "c", "c", false, true, "b", null);
        assertEncoding(new Golden(
                new QueueStep.Enter(RANGE, List.of(mark, mark), KeyLimits.NONE),
                "04" + RANGE_HEX + "00000002" + "38 00 0000 0000 0001 63 0001 62".repeat(2)));
        assertEncoding(new Golden(
                new QueueStep.Acknowledge(RANGE, 1, "r".repeat(65_535)),
                "07" + RANGE_HEX + "0000000000000001 ffff 0000ffff" + "72".repeat(65_535)));
    }

    @Test
    void shouldKeepTheBytesOfDebouncedMarks() throws Exception {
        Series series = new Series(new UUID(1, 2), new Debounce(3, OptionalLong.empty()));
        Mark mark = new Mark(Mark.NO_KEY, false, 0, "", "", "c", "c", false, true, "", series);
        assertEncoding(new Golden(
                new QueueStep.Enter(RANGE, List.of(mark, mark), KeyLimits.NONE),
                "04" + RANGE_HEX + "00000002"
                        + ("58 00 0000 0000 0001 63" + QUEUE_HEX + "0000000000000003 ffffffffffffffff").repeat(2)));
    }

    @Test
    void shouldKeepTheBytesOfIdCommands() throws Exception {
        assertEncoding(
                new PartitionCommand.Ids(1, new IdCommand.Sweep(2, 3)),
                "010a 0000000000000001 00 0000000000000002 0000000000000003");
        var id = new RecordIds.Id(3, CONTENT, new Content(4, 5), RecordIds.Mode.NEW);
        assertEncoding(
                new PartitionCommand.Ids(1, new IdCommand.Backfill(9, List.of(id))),
                "010a 0000000000000001 01 0000000000000009 00000001 0000000000000003" + CONTENT_HEX
                        + "0000000000000004 0000000000000005");
    }

    @Test
    void shouldKeepTheBytesOfAnAppendWithIdChanges() throws Exception {
        IdChanges ids = new IdChanges(
                List.of(
                        new IdChanges.Placed(0, IdChanges.Kind.WINDOWED, CONTENT),
                        new IdChanges.Placed(1, IdChanges.Kind.REPLACING, CONTENT),
                        new IdChanges.Placed(2, IdChanges.Kind.DEAD_LETTER, CONTENT)),
                List.of(
                        new IdChanges.Skipped(3, 4, true, null),
                        new IdChanges.Skipped(4, 5, false, new IdChanges.Redrive(QUEUE, LETTER, null)),
                        new IdChanges.Skipped(5, 6, false, new IdChanges.Redrive(QUEUE, LETTER, CONTENT))));
        var append = new PartitionCommand.Append(
                        1, 2, 3, 9, 100, 4, 5, List.of(new BatchDescriptor(100, 6, 7, -1, (short) -1, -1)))
                .with(List.of(new AppendEffect.Ids(ids)));
        String body = "0000000000000001 0000000000000002 0000000000000003 0000000000000009"
                + "00000064 00000004 00000005 00000001 00000064 00000006 0000000000000007 00" + "00000000 00000000"
                + "00000003 00000000 00" + CONTENT_HEX + "00000001 01" + CONTENT_HEX + "00000002 02" + CONTENT_HEX
                + "00000003 00000003 00000004 01 00"
                + "00000004 00000005 00 01" + QUEUE_HEX + LETTER_HEX + "00"
                + "00000005 00000006 00 01" + QUEUE_HEX + LETTER_HEX + "01" + CONTENT_HEX
                + "00000000 00000000";

        assertEncoding(append, "0108" + body);
        assertEncoding(append.inline(ByteBuffer.allocate(100)), "0109" + body + "00".repeat(100));
    }

    @Test
    void shouldKeepTheBytesOfAnAppendWithQueueSteps() throws Exception {
        Golden grant = golden(QueueStep.Kind.GRANT);
        var append = new PartitionCommand.Append(
                        1, 2, 3, 9, 100, 4, 5, List.of(new BatchDescriptor(100, 6, 7, -1, (short) -1, -1)))
                .with(List.of(new AppendEffect.Queue(new QueueCommand(QUEUE, 7, List.of(grant.step())))));
        String body = "0000000000000001 0000000000000002 0000000000000003 0000000000000009"
                + "00000064 00000004 00000005 00000001 00000064 00000006 0000000000000007 00" + "00000000".repeat(6)
                + "00000001" + QUEUE_HEX + "0000000000000007 00000001" + grant.hex();

        assertEncoding(append, "0114" + body);
        assertEncoding(append.inline(ByteBuffer.allocate(100)), "0115" + body + "00".repeat(100));
    }

    private static void assertEncoding(Golden golden) throws Exception {
        assertEncoding(
                new PartitionCommand.Queue(5, new QueueCommand(QUEUE, 7, List.of(golden.step())), true),
                "010b 0000000000000005" + QUEUE_HEX + "0000000000000007 00000001" + golden.hex());
    }

    private static void assertEncoding(PartitionCommand command, String hex) throws Exception {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
        assertThat(command.level3()).isTrue();
        assertThat(CommandCodec.decode(bytes)).isEqualTo(command);
        assertThat(CommandCodec.encode(command)).isEqualTo(bytes);
        for (int length = 0; length < bytes.remaining(); length++) {
            ByteBuffer cut = bytes.slice(0, length);
            assertThatThrownBy(() -> CommandCodec.decode(cut)).isInstanceOf(MalformedCommandException.class);
        }
    }
}
