package io.gq.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.GroupOffset;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.store.format.Page;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/** The JSON of a backup is either read, or rejected with the name of its object. */
public final class BackupFormatFuzzTest {

    private static final String NAME = BackupLayout.manifest(1);
    private static final String VERSION_ONE = """
            {"version":1,"content":{"sequence":1,"timeMs":5,"clusterId":"c","featureLevel":3,"metadata":[],"offsets":[],\
            "topics":[{"name":"t","id":"i","partitions":[{"partition":0,"startOffset":0,"endOffset":9,"timestampMs":5,\
            "source":{"group":"g","term":1,"index":2,"stableOffset":9},"rows":[{"name":"data/0000000001/a-2.rows","bytes":9,"crc32c":4}],\
            "records":[{"firstOffset":0,"endOffset":9,\
            "lastTerm":1,"lastCrc":2,"object":{"name":"data/0000000001/a-1.records","bytes":80,"crc32c":4}}]}]}]}}""";
    private static final String MANIFEST = """
            {"version":2,"content":{"sequence":1,"timeMs":5,"clusterId":"c","featureLevel":3,"metadata":[],"offsets":[],\
            "topics":[{"name":"t","id":"i","partitions":[{"partition":0,"startOffset":0,"endOffset":9,"timestampMs":5,\
            "source":{"group":"g","term":1,"index":2,"stableOffset":9},"rows":[],"records":[{"firstOffset":0,"endOffset":9,\
            "lastTerm":0,"lastCrc":0,"level":1,"dataBytes":80,"object":{"name":"data/0000000001/a-3.page","bytes":9,"crc32c":4}}]}]}]}}""";
    private static final String PAGE = """
            {"version":2,"content":{"extents":[{"firstOffset":0,"endOffset":9,"lastTerm":1,"lastCrc":2,"level":0,"dataBytes":80,\
            "object":{"name":"data/0000000001/a-1.records","bytes":80,"crc32c":4}}]}}""";
    private static final BackupExtent PAGE_EXTENT =
            new BackupExtent(new ObjectRef("data/0000000001/a-3.page", 9, 4), 0, 9, 0, 0, 1, 80);
    private static final String OFFSET =
            "{\"group\":\"g\",\"topic\":\"t\",\"partition\":0,\"offset\":1,\"metadata\":\"\"}\n";

    public static Map<String, byte[]> seeds() {
        return Map.of(
                "manifest/one-partition",
                MANIFEST.getBytes(UTF_8),
                "manifest/version-one",
                VERSION_ONE.getBytes(UTF_8),
                "page/one-extent",
                PAGE.getBytes(UTF_8),
                "offsets/two-lines",
                OFFSET.repeat(2).getBytes(UTF_8),
                "offsets/null-line",
                (OFFSET + "null\n").getBytes(UTF_8));
    }

    /** The input is compressed here, since the fuzzer would rarely get past the checksum. */
    private static byte[] gzip(byte[] data) throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(stored)) {
            out.write(data);
        }
        return stored.toByteArray();
    }

    @FuzzTest
    void page(byte[] data) throws IOException {
        try {
            assertThat(Page.decode(PAGE_EXTENT, gzip(data)).extents()).noneMatch(BackupExtent::holdsPage);
        } catch (CorruptBackupException expected) {
            assertThat(expected.object()).isEqualTo(PAGE_EXTENT.object().name());
        }
    }

    @FuzzTest
    void manifest(byte[] data) throws IOException {
        Manifest manifest;
        try {
            manifest = ManifestCodec.decode(NAME, gzip(data));
        } catch (CorruptBackupException expected) {
            assertThat(expected.object()).isEqualTo(NAME);
            return;
        }
        assertThat(ManifestCodec.decode(NAME, ManifestCodec.encode(manifest)).bytes())
                .isEqualTo(manifest.bytes());
    }

    @FuzzTest
    void offsets(byte[] data) {
        try {
            assertThat(GroupOffset.decode(NAME, data)).doesNotContainNull();
        } catch (CorruptBackupException expected) {
            assertThat(expected.object()).isEqualTo(NAME);
        }
    }
}
