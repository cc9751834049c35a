package io.gq.partition.machine.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.NodeId;
import io.gq.core.QueueId;
import io.gq.core.half.HalfMessageId;
import io.gq.core.route.RouteId;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.Contents;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.content.IdCommand;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.half.HalfChange;
import io.gq.partition.state.half.HalfCommand;
import io.gq.partition.state.load.LoadRows;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.route.RouteCommand;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.state.tier.TierCommand;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CommandCodecTest {

    private static final RouteId ROUTE = new RouteId(new UUID(5, -1));

    private static final PartitionCommand.Append APPEND = new PartitionCommand.Append(
            0x0102030405060708L,
            7,
            1000,
            1005,
            261,
            0xCAFEBABE,
            10_000,
            List.of(
                    new BatchDescriptor(100, 2, 50, -1, (short) -1, -1),
                    new BatchDescriptor(161, 3, 60, 9, (short) 2, 40)));
    private static final String APPEND_HEX = "0101" + "0102030405060708" + "0000000000000007" + "00000000000003e8"
            + "00000000000003ed" + "00000105" + "cafebabe" + "00002710" + "00000002"
            + "00000064" + "00000002" + "0000000000000032" + "00"
            + "000000a1" + "00000003" + "000000000000003c" + "01" + "0000000000000009" + "0002" + "00000028";

    private static final PartitionCommand.Trim TRIM = new PartitionCommand.Trim(5, 77, 3);
    private static final String TRIM_HEX = "0102" + "0000000000000005" + "000000000000004d" + "0000000000000003";

    private static final PartitionCommand.Queue QUEUE = new PartitionCommand.Queue(
            5,
            new QueueCommand(
                    new QueueId(new UUID(1, 2)),
                    7,
                    List.of(new QueueStep.Grant(new OffsetRange(3, 9), "w1", 0, 1000, false, false))),
            false);
    private static final String QUEUE_HEX = "0104" + "0000000000000005" + "0000000000000001" + "0000000000000002"
            + "0000000000000007" + "00000001" + "02" + "0000000000000003" + "0000000000000009" + "0000000000000000"
            + "00000000000003e8" + "0002" + "7731";

    private static final PartitionCommand.Append DELAYS = APPEND.with(List.of(
            new AppendEffect.Waits(
                    new Delays(List.of(new DelayedBatch(5, 6, 7)), List.of(new DelayedBatch(8, 1003, 2)))),
            new AppendEffect.Level2Contents(new Contents(3, List.of(new Contents.Placed(1000, new Content(4, 5)))))));
    private static final PartitionCommand.Cancel CANCEL =
            new PartitionCommand.Cancel(5, 6, new Delays(List.of(new DelayedBatch(5, 6, 7)), List.of()));
    private static final String CANCEL_HEX = "0107" + "0000000000000005" + "0000000000000006" + "00000001" + "00000000"
            + "0000000000000005" + "0000000000000006" + "00000007";
    private static final String DELAYS_HEX = "0105" + APPEND_HEX.substring(4) + "00000001" + "00000001"
            + "0000000000000005" + "0000000000000006" + "00000007"
            + "0000000000000008" + "00000000000003eb" + "00000002"
            + "0000000000000003" + "00000001" + "00000000000003e8" + "0000000000000004" + "0000000000000005";

    @Test
    void shouldKeepTheBytesOfAGuardedTrim() throws Exception {
        PartitionCommand trim = new PartitionCommand.Trim(1, 2, 3, true);
        ByteBuffer golden = ByteBuffer.wrap(
                HexFormat.of().parseHex("010d" + "0000000000000001" + "0000000000000002" + "0000000000000003"));

        assertThat(CommandCodec.encode(trim)).isEqualTo(golden);
        assertThat(CommandCodec.decode(golden)).isEqualTo(trim);
    }

    @Test
    void shouldKeepTheBytesOfVersionOneForEver() throws Exception {
        assertThat(hex(CommandCodec.encode(DELAYS))).isEqualTo(DELAYS_HEX);
        assertThat(hex(CommandCodec.encode(CANCEL))).isEqualTo(CANCEL_HEX);
        assertThat(CommandCodec.decode(bytes(CANCEL_HEX))).isEqualTo(CANCEL);
        assertThat(CommandCodec.decode(bytes(DELAYS_HEX))).isEqualTo(DELAYS);
        assertThat(hex(CommandCodec.encode(APPEND))).isEqualTo(APPEND_HEX);
        assertThat(hex(CommandCodec.encode(TRIM))).isEqualTo(TRIM_HEX);
        assertThat(CommandCodec.decode(bytes(APPEND_HEX))).isEqualTo(APPEND);
        assertThat(CommandCodec.decode(bytes(TRIM_HEX))).isEqualTo(TRIM);
        assertThat(hex(CommandCodec.encode(QUEUE))).isEqualTo(QUEUE_HEX);
        assertThat(CommandCodec.decode(bytes(QUEUE_HEX))).isEqualTo(QUEUE);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheKindOfEveryCommand(PartitionCommand.Kind kind) throws Exception {
        PartitionCommand command = switch (kind) {
            case ROUTING -> new PartitionCommand.Routing(9, new RouteCommand.Advance(ROUTE, 3));
            case TIER -> new PartitionCommand.Tier(9, new TierCommand.Evict(3));
            case APPEND -> APPEND;
            case TRIM -> TRIM;
            case QUEUE -> QUEUE;
            case CANCEL -> CANCEL;
            case DELAY -> new PartitionCommand.Delay(1, DelayChanges.BARRIER);
            case COMPACT -> new PartitionCommand.Compact(1, 2);
            case ASSIGN -> new PartitionCommand.Assign(1, new LoggedAssignment(2, List.of(new NodeId(3))));
            case HALF -> new PartitionCommand.Half(1, new HalfCommand.Forget(2, 3));
            case LOAD -> new PartitionCommand.Load(1, new LoadRows(2, 3, 4, true, List.of()));
            case IDS -> new PartitionCommand.Ids(1, new IdCommand.Sweep(2, 3));
        };
        assertThat(command.kind()).isEqualTo(kind);
        assertThat(CommandCodec.decode(CommandCodec.encode(command)).kind()).isEqualTo(kind);
    }

    @Test
    void shouldNotPassOverAStepOfAQueueThatANewerVersionMayKnow() {
        ByteBuffer newer = bytes(QUEUE_HEX.replace("0000000102", "0000000163"));
        assertThatThrownBy(() -> CommandCodec.decode(newer))
                .isInstanceOfSatisfying(
                        MalformedCommandException.class,
                        e -> assertThat(e.unknown()).isTrue());
    }

    @Test
    void shouldCarryAPayload() throws Exception {
        byte[] payload = new byte[261];
        payload[0] = 7;
        payload[260] = 9;

        ByteBuffer encoded = CommandCodec.encode(APPEND.inline(ByteBuffer.wrap(payload)));

        PartitionCommand.Append delayed = DELAYS.inline(ByteBuffer.wrap(payload));
        assertThat(CommandCodec.decode(CommandCodec.encode(delayed))).isEqualTo(delayed);
        assertThat(hex(encoded)).isEqualTo(inlineHex());
        PartitionCommand.Append decoded = (PartitionCommand.Append) CommandCodec.decode(encoded);
        assertThat(decoded).isEqualTo(APPEND.inline(ByteBuffer.wrap(payload)));
        assertThat(decoded.stored(1, 2).logged()).isEqualTo(ByteBuffer.wrap(payload));
        assertThat(encoded.position()).isZero();
    }

    private static String inlineHex() {
        return "0103" + APPEND_HEX.substring(4) + "07" + "00".repeat(259) + "09";
    }

    @Test
    void shouldRefuseEveryCutCommand() {
        for (String command : List.of(APPEND_HEX, TRIM_HEX, inlineHex(), DELAYS_HEX, CANCEL_HEX)) {
            for (int length = 0; length < command.length(); length += 2) {
                String cut = command.substring(0, length);
                assertThatThrownBy(() -> CommandCodec.decode(bytes(cut))).isInstanceOf(MalformedCommandException.class);
            }
            assertThatThrownBy(() -> CommandCodec.decode(bytes(command + "01")))
                    .isInstanceOf(MalformedCommandException.class);
        }
    }

    @Test
    void shouldKeepEffectsInTheOrderInWhichReplicasApplyThem() {
        List<AppendEffect> applied = List.of(
                new AppendEffect.Delay(DelayChanges.BARRIER),
                DELAYS.effects().get(0),
                new AppendEffect.Half(new HalfChange.Decide(new HalfMessageId("g", "i"), 1000, true)),
                new AppendEffect.Route(new RouteMark(ROUTE, 0, 1)),
                DELAYS.effects().get(1),
                new AppendEffect.Ids(new IdChanges(List.of(), List.of(new IdChanges.Skipped(0, 1, true, null)))),
                new AppendEffect.Queue(QUEUE.command()));
        List<AppendEffect> reversed = new ArrayList<>(applied);
        Collections.reverse(reversed);

        assertThat(APPEND.with(reversed).effects()).isEqualTo(applied);
        assertThat(applied).map(AppendEffect::kind).containsExactly(AppendEffect.Kind.values());
    }

    @Test
    void shouldWriteTheWaitsOfAllBatchesAsOneSection() {
        PartitionCommand.Append append = APPEND.with(List.of(
                new AppendEffect.Waits(new Delays(List.of(), List.of(new DelayedBatch(8, 1003, 2)))),
                DELAYS.effects().get(1),
                new AppendEffect.Waits(new Delays(List.of(new DelayedBatch(5, 6, 7)), List.of()))));

        assertThat(hex(CommandCodec.encode(append))).isEqualTo(DELAYS_HEX);
    }

    @Test
    void shouldWriteAnExpiryTimeWithoutContentsOnlyBesideDelays() {
        List<AppendEffect> expiry = List.of(new AppendEffect.Level2Contents(new Contents(3, List.of())));
        PartitionCommand.Append delayed = APPEND.with(DELAYS.effects().subList(0, 1));

        assertThat(hex(CommandCodec.encode(APPEND.with(expiry)))).isEqualTo(APPEND_HEX);
        assertThat(hex(CommandCodec.encode(delayed.with(expiry)))).endsWith("0000000000000003" + "00000000");
    }

    @ParameterizedTest
    @CsvSource({
        "05, 20, an extended append without delays or contents",
        "08, 24, a level-3 append that changes no table",
        "14, 28, an append for queues without their commands",
        "33, 32, a routed append without marks"
    })
    void shouldRejectAFormWhoseSectionsAreEmpty(String code, int sectionBytes, String error) {
        ByteBuffer command = bytes("01" + code + APPEND_HEX.substring(4) + "00".repeat(sectionBytes));

        assertThatThrownBy(() -> CommandCodec.decode(command)).hasMessage("command: " + error);
    }

    @Test
    void shouldTellUnknownFromMalformed() {
        assertThatThrownBy(() -> CommandCodec.decode(bytes("0201")))
                .isInstanceOfSatisfying(
                        MalformedCommandException.class,
                        e -> assertThat(e.unknown()).isTrue());
        assertThatThrownBy(() -> CommandCodec.decode(bytes("017f")))
                .isInstanceOfSatisfying(
                        MalformedCommandException.class,
                        e -> assertThat(e.unknown()).isTrue());
        assertThatThrownBy(() -> CommandCodec.decode(bytes("0102")))
                .isInstanceOfSatisfying(
                        MalformedCommandException.class,
                        e -> assertThat(e.unknown()).isFalse());
    }

    @Test
    void shouldDecodeOrRefuseWhateverComes() {
        Seeds.check(2000, seeds -> {
            byte[] bytes =
                    HexFormat.of().parseHex(seeds.oneIn(3) ? inlineHex() : seeds.oneIn(2) ? APPEND_HEX : TRIM_HEX);
            for (int i = seeds.between(1, 4); i > 0; i--) {
                bytes[seeds.between(2, bytes.length - 1)] = (byte) seeds.between(0, 255);
            }
            try {
                PartitionCommand command = CommandCodec.decode(ByteBuffer.wrap(bytes));
                assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
            } catch (MalformedCommandException e) {
                assertThat(e).hasMessageContaining("command");
            }
        });
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    private static String hex(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return HexFormat.of().formatHex(copy);
    }

    @Test
    void shouldReadTrimWhenItIsDrawnOutWithZeros() throws MalformedCommandException {
        ByteBuffer padded = CommandCodec.encodePadded(TRIM, 1000);

        assertThat(padded.remaining()).isEqualTo(1000);
        assertThat(CommandCodec.decode(padded)).isEqualTo(TRIM);
        assertThat(CommandCodec.encodePadded(TRIM, 0)).isEqualTo(CommandCodec.encode(TRIM));
    }

    @Test
    void shouldRefuseTrimWhenMoreThanZerosFollow() {
        ByteBuffer padded = CommandCodec.encodePadded(TRIM, 1000);
        padded.put(999, (byte) 1);

        assertThatThrownBy(() -> CommandCodec.decode(padded)).isInstanceOf(MalformedCommandException.class);
    }
}
