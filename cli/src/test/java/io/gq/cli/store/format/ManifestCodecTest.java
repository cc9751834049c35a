package io.gq.cli.store.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManifestCodecTest {

    private static final String NAME = "points/0000000002.json.gz";

    /** Each version as it is stored; these texts must stay readable. */
    private static final String GOLDEN = """
            {"version":2,"content":{"sequence":2,"timeMs":1700000000000,"clusterId":"c","featureLevel":3,\
            "metadata":[{"name":"data/0000000002/ab-1.metadata","bytes":3,"crc32c":7}],"offsets":[],\
            "topics":[{"name":"orders","id":"t","partitions":[{"partition":0,"startOffset":4,"endOffset":9,"timestampMs":5,\
            "source":{"group":"g","term":1,"index":12,"stableOffset":9},\
            "records":[{"object":{"name":"data/0000000001/cd-2.records","bytes":80,"crc32c":4294967295},\
            "firstOffset":0,"endOffset":9,"lastTerm":1,"lastCrc":-6,"level":0,"dataBytes":80}],\
            "rows":[{"object":{"name":"data/0000000002/ab-2.rows","bytes":10,"crc32c":1},\
            "firstOffset":0,"endOffset":10,"lastTerm":0,"lastCrc":0,"level":0,"dataBytes":10},\
            {"object":{"name":"data/0000000002/ab-3.rows","bytes":7,"crc32c":2},\
            "firstOffset":10,"endOffset":17,"lastTerm":0,"lastCrc":0,"level":0,"dataBytes":7}]}]}]}}""";

    private static final String GOLDEN_PAGE = """
            {"version":2,"content":{"extents":[{"object":{"name":"data/0000000001/cd-2.page","bytes":80,"crc32c":4},\
            "firstOffset":3,"endOffset":9,"lastTerm":0,"lastCrc":0,"level":1,"dataBytes":5000000000}]}}""";

    private static final String VERSION_ONE = """
            {"version":1,"content":{"sequence":2,"timeMs":1700000000000,"clusterId":"c","featureLevel":3,\
            "metadata":[{"name":"data/0000000002/ab-1.metadata","bytes":3,"crc32c":7}],"offsets":[],\
            "topics":[{"name":"orders","id":"t","partitions":[{"partition":0,"startOffset":4,"endOffset":9,"timestampMs":5,\
            "source":{"group":"g","term":1,"index":12,"stableOffset":9},\
            "records":[{"object":{"name":"data/0000000001/cd-2.records","bytes":80,"crc32c":4294967295},\
            "firstOffset":0,"endOffset":9,"lastTerm":1,"lastCrc":-6}],\
            "rows":[{"name":"data/0000000002/ab-2.rows","bytes":10,"crc32c":1},\
            {"name":"data/0000000002/ab-3.rows","bytes":7,"crc32c":2}]}]}]}}""";

    @Test
    void shouldReadAndWriteVersionTwo() throws IOException {
        Manifest manifest = ManifestCodec.decode(NAME, gzip(GOLDEN));

        assertThat(manifest.bytes()).isEqualTo(100);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(ManifestCodec.encode(manifest))))
                .hasContent(GOLDEN);
    }

    @Test
    void shouldReadVersionOne() throws IOException {
        assertThat(ManifestCodec.decode(NAME, gzip(VERSION_ONE))).isEqualTo(ManifestCodec.decode(NAME, gzip(GOLDEN)));
        for (String invalid : List.of(
                VERSION_ONE.replace("\"rows\":[", "\"rows\":[null,"),
                VERSION_ONE.replace("\"firstOffset\":0", "\"firstOffset\":5"))) {
            assertThatThrownBy(() -> ManifestCodec.decode(NAME, gzip(invalid)))
                    .isInstanceOf(CorruptBackupException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "3, 9, 2, 5000000000, true",
        "2, 9, 2, 5000000000, false",
        "3, 10, 2, 5000000000, false",
        "3, 9, 1, 5000000000, false",
        "3, 9, 2, 5000000001, false"
    })
    void shouldReadAPageOnlyIfItAgreesWithItsExtent(long first, long end, int level, long dataBytes, boolean agrees)
            throws IOException {
        byte[] stored = gzip(GOLDEN_PAGE);
        ObjectRef object = ObjectRef.of(BackupLayout.data(1, "ab", 1, "page"), ByteBuffer.wrap(stored));
        BackupExtent extent = new BackupExtent(object, first, end, 0, 0, level, dataBytes);

        if (agrees) {
            byte[] encoded = ManifestCodec.encode(Page.decode(extent, stored));
            assertThat(new GZIPInputStream(new ByteArrayInputStream(encoded))).hasContent(GOLDEN_PAGE);
        } else {
            assertThatThrownBy(() -> Page.decode(extent, stored))
                    .isInstanceOf(CorruptBackupException.class)
                    .hasMessageContaining(object.name());
        }
    }

    @Test
    void shouldNeverReturnAnotherManifestAfterTruncationOrABitFlip() throws IOException {
        byte[] stored = gzip(GOLDEN);
        Manifest original = ManifestCodec.decode(NAME, stored);
        for (int at = 0; at < stored.length; at++) {
            byte[] truncated = Arrays.copyOf(stored, at);
            assertThatThrownBy(() -> ManifestCodec.decode(NAME, truncated)).hasMessageContaining(NAME);
            byte[] flipped = stored.clone();
            flipped[at] ^= 0x10;
            try {
                assertThat(ManifestCodec.decode(NAME, flipped)).isEqualTo(original);
            } catch (CorruptBackupException e) {
                assertThat(e.object()).isEqualTo(NAME);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "version":2          | "version":4     | has format version 4
            "version":2          | "version":3     | omitted
            "sequence":2         | "sequence":3    | holds the manifest of restore point 3
            "firstOffset":0,"endOffset":9 | "firstOffset":5,"endOffset":9 | firstOffset: 5 (expected: 4)
            "firstOffset":10     | "firstOffset":11 | firstOffset: 11 (expected: 10)
            "dataBytes":80       | "dataBytes":81  | (expected: the size of its data)
            "endOffset":9,"time  | "endOffset":10,"time | which end at 9
            data/0000000001/cd-2 | ../../etc/cd-2  | (expected: a data object)
            "offsets":[],        | ''              | offsets
            "partition":0        | "partition":1   | partition: 1 (expected: 0)
            """)
    void shouldNameTheObjectAndTheProblem(String found, String replacement, String problem) throws IOException {
        byte[] stored = gzip(GOLDEN.replace(found, replacement));

        assertThatThrownBy(() -> ManifestCodec.decode(NAME, stored))
                .isInstanceOf(CorruptBackupException.class)
                .hasMessageContainingAll(NAME, problem);
    }

    @Test
    void shouldCheckAnObjectsSizeAndChecksum() throws IOException {
        byte[] content = "123456789".getBytes(UTF_8);
        ObjectRef object = ObjectRef.of(BackupLayout.data(1, "ab", 1, "rows"), ByteBuffer.wrap(content));

        assertThat(object.crc32c()).isEqualTo(0xe3069283L);
        assertThat(object.check(content)).isEqualTo(content);
        assertThatThrownBy(() -> object.check(new byte[9])).hasMessageContainingAll(object.name(), "checksum");
        assertThatThrownBy(() -> object.check(new byte[8])).hasMessageContaining("8 bytes instead of 9");
    }

    @Test
    void shouldKeepAGroupOffsetOnOneLine() throws IOException {
        GroupOffset offset = new GroupOffset("a\n\"b", "orders", 1, 42, "é");

        assertThat(new String(offset.encode(), UTF_8))
                .isEqualTo(
                        "{\"group\":\"a\\n\\\"b\",\"topic\":\"orders\",\"partition\":1,\"offset\":42,\"metadata\":\"é\"}\n");
        assertThat(GroupOffset.decode("o", offset.encode())).isEqualTo(List.of(offset));
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }
}
