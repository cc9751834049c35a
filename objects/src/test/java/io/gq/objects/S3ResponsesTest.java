package io.gq.objects;

import static io.gq.core.objects.ObjectStore.Availability.ARCHIVED;
import static io.gq.core.objects.ObjectStore.Availability.ONLINE;
import static io.gq.objects.FakeS3.error;
import static io.gq.testing.ObjectStoreContract.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.objects.ObjectStore;
import io.gq.core.objects.ObjectStore.Availability;
import io.gq.core.objects.OversizedObjectException;
import io.gq.objects.FakeS3.Storage;
import io.gq.objects.LoopbackServer.Response;
import io.gq.testing.TestCertificates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the store reacts to each response, in a bucket that holds the object {@code a}. */
class S3ResponsesTest {

    private static final int LARGE_BYTES = 3 << 20;

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    private ObjectStore store;

    @BeforeEach
    void open() throws IOException {
        s3.attempts = 2;
        store = s3.open();
        store.put("a", text("content"));
    }

    private String read(String name) throws IOException {
        return new String(store.get(name).orElseThrow(), UTF_8);
    }

    private List<Availability> list() throws IOException {
        List<Availability> listed = new ArrayList<>();
        store.list("", entry -> listed.add(entry.availability()));
        return listed;
    }

    @ParameterizedTest
    @CsvSource({
        "GLACIER_INSTANT, ONLINE",
        "GLACIER, ARCHIVED",
        "DEEP_ARCHIVE, ARCHIVED",
        "RETRIEVING, ARCHIVED",
        "RETRIEVED, RETRIEVED",
        "TIERING, ONLINE",
        "TIERING_ARCHIVE, ARCHIVED"
    })
    void shouldListWhetherAnObjectCanBeRead(Storage storage, Availability expected) throws IOException {
        s3.transition("a", storage);

        assertThat(list()).containsExactly(expected);
        if (expected == ARCHIVED) {
            assertThatThrownBy(() -> read("a")).isInstanceOf(ArchivedObjectException.class);
        } else {
            assertThat(read("a")).isEqualTo("content");
        }
    }

    @Test
    void shouldNotRequestTheTierOfEachObjectForEveryListing() throws IOException {
        store.put("b", text(""));
        s3.transition("a", Storage.TIERING_ARCHIVE);

        assertThat(list()).containsExactly(ARCHIVED, ONLINE);
        assertThat(list()).containsExactly(ARCHIVED, ONLINE);
        assertThat(s3.count("HEAD", "a")).isOne();
        assertThat(s3.count("HEAD", "b")).isZero();
    }

    @Test
    void shouldRetryADownloadThatIsCutOffUntilTheAttemptsAreUsedUp() throws IOException {
        s3.respond(Response.cut(7, "con"));
        assertThat(read("a")).isEqualTo("content");

        s3.respond(Response.cut(7, "con"), Response.cut(7, ""));
        assertThatIOException()
                .isThrownBy(() -> read("a"))
                .withMessageStartingWith("Cannot read s3://backups/a: The download failed");
    }

    @Test
    void shouldRetryADownloadThatStalls() throws IOException {
        s3.attempts = 6;
        s3.readTimeout = Duration.ofMillis(500);
        store = s3.open();
        s3.respond(Response.cut(7, "con").stalling());

        assertThat(read("a")).isEqualTo("content");
    }

    @Test
    void shouldReadADownloadWithoutALength() throws IOException {
        s3.respond(Response.withoutLength("streamed"));

        assertThat(read("a")).isEqualTo("streamed");
    }

    @ParameterizedTest
    @CsvSource({"0, 3, con", "2, 3, nte", "4, 9, ent", "7, 1, ''", "99, 1, ''"})
    void shouldCutTheRangeOutOfALargerResponse(int position, int length, String part) throws IOException {
        s3.respond(Response.of(200, "content"), Response.of(206, "content", "Content-Range: bytes 0-6/7"));

        assertThat(store.get("a", position, length)).hasValue(part.getBytes(UTF_8));
        assertThat(store.get("a", position, length)).hasValue(part.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bytes 3-5/7", "bytes 2-3/7", "bytes 2-3/*", "lines 2-4/7"})
    void shouldRejectAResponseThatLacksAPartOfTheRange(String range) {
        Response wrong = Response.of(206, "xxx", "Content-Range: " + range);
        s3.respond(wrong, wrong);

        assertThatIOException().isThrownBy(() -> store.get("a", 2, 3)).withMessageContainingAll("bytes=2-4", range);
    }

    @Test
    void shouldNotMistakeABrokenConnectionForTheEndOfTheObject() throws IOException {
        for (Response broken : List.of(Response.cut(7, "con"), Response.withoutLength("con"), Response.of(206, "c"))) {
            s3.respond(broken);

            assertThat(store.get("a", 2, 3)).hasValue("nte".getBytes(UTF_8));
        }
    }

    @Test
    void shouldNotMistakeAMissingBucketOrAnArchiveForAMissingRange() {
        s3.respond(error(404, "NoSuchBucket", "The bucket does not exist."));
        assertThatIOException().isThrownBy(() -> store.get("a", 0, 1)).withMessageContaining("NoSuchBucket");

        s3.transition("a", Storage.GLACIER);
        assertThatThrownBy(() -> store.get("a", 0, 1)).isInstanceOf(ArchivedObjectException.class);
    }

    @Test
    void shouldFailACallAfterItWasClosed() {
        store.close();

        assertThatIOException().isThrownBy(() -> store.get("a", 0, 1)).withMessageContaining("s3://backups/a");
    }

    @Test
    void shouldNeitherReadNorRetryAnOversizedObject() {
        s3.respond(Response.cut(ObjectStore.OBJECT_BYTES_MAX + 1, "x").stalling());

        assertThatThrownBy(() -> read("a")).isInstanceOf(OversizedObjectException.class);
        assertThat(s3.count("GET", "a")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<ListBucketResult><Name>backups</Name><Cont"})
    void shouldRetryAListingThatIsCutOff(String start) throws IOException {
        s3.respond(Response.cut(1_000, start));
        assertThat(list()).hasSize(1);

        s3.respond(Response.withoutLength(start));
        assertThat(list()).hasSize(1);
    }

    @Test
    void shouldRetryAnErrorThatIsCutOffAndAListingThatStalls() throws IOException {
        s3.attempts = 6;
        s3.readTimeout = Duration.ofMillis(500);
        store = s3.open();

        s3.respond(new Response("HTTP/1.1 500 Status\r\nContent-Length: 100\r\n\r\n", false));
        assertThat(read("a")).isEqualTo("content");

        s3.respond(Response.cut(1_000, "").stalling());
        assertThat(list()).hasSize(1);
    }

    @Test
    void shouldRejectAListingThatCannotBeContinued() {
        s3.respond(Response.of(200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"));

        assertThatIOException().isThrownBy(this::list).withMessageContaining("ListObjectsV2");
    }

    @Test
    void shouldReportWhyALargeUploadWasRejected() {
        s3.respond(error(403, "AccessDenied", "The policy forbids it."));

        assertThatIOException()
                .isThrownBy(() -> store.put("b", ByteBuffer.allocate(LARGE_BYTES)))
                .withMessage("Cannot write s3://backups/b: The policy forbids it. (HTTP 403, AccessDenied)");
    }

    @Test
    void shouldRecognizeAndRetrySlowDownOnALargeUpload() {
        Response slowDown = error(503, "SlowDown", "Reduce the request rate.");
        s3.respond(slowDown, slowDown);

        assertThatIOException()
                .isThrownBy(() -> store.put("b", ByteBuffer.allocate(LARGE_BYTES)))
                .withMessageEndingWith("(HTTP 503, SlowDown)");
        assertThat(s3.count("PUT", "b")).isEqualTo(2);
    }

    @Test
    void shouldReportAnErrorWithoutABody() {
        s3.respond(Response.of(403, ""));

        assertThatIOException()
                .isThrownBy(() -> read("a"))
                .withMessageContaining("HTTP 403")
                .withMessageNotContaining("null");
    }

    @ParameterizedTest
    @CsvSource({"b, new, true, new", "a, new, false, content", "a, content, true, content"})
    void shouldCheckAndThenWriteIfConditionalWritesAreNotImplemented(
            String name, String content, boolean created, String stored) throws IOException {
        s3.respond(error(501, "NotImplemented", "A header is not supported."));

        assertThat(store.putIfAbsent(name, text(content))).isEqualTo(created);
        assertThat(read(name)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource({"b, true, new", "a, false, content"})
    void shouldRetryAConditionalWriteAfterAConflict(String name, boolean created, String stored) throws IOException {
        s3.respond(error(409, "ConditionalRequestConflict", "Another operation is in progress."));

        assertThat(store.putIfAbsent(name, text("new"))).isEqualTo(created);
        assertThat(read(name)).isEqualTo(stored);
    }

    /** The server is also the proxy, so the bucket's host name is never resolved. */
    @ParameterizedTest
    @CsvSource({"'', localhost, /backups/a", "path, localhost, /backups/a", "virtual, backups.localhost, /a"})
    void shouldAddressTheBucketAsRequested(String addressing, String host, String path) throws IOException {
        s3.endpoint = "http://localhost:" + s3.port();
        s3.addressing = addressing;
        store = s3.open();

        assertThat(read("a")).isEqualTo("content");
        assertThat(s3.requests()).last().satisfies(request -> {
            assertThat(request.header("Host")).isEqualTo(host + ":" + s3.port());
            assertThat(request.uri().getPath()).isEqualTo(path);
        });
    }

    @Test
    void shouldTrustAPrivateCaOnlyIfItIsGiven(@TempDir Path directory) throws Exception {
        TestCertificates certificates = TestCertificates.make(directory, "s3");
        s3.endpoint =
                "https://127.0.0.1:" + s3.listen(certificates.context("s3").getServerSocketFactory());
        assertThatIOException().isThrownBy(() -> s3.open().get("a")).withMessageContaining("<ca-file>");

        s3.caFile = certificates.caFile().toString();
        assertThat(s3.open().get("a")).isPresent();

        s3.caFile = "";
        s3.environment.put("AWS_CA_BUNDLE", certificates.caFile().toString());
        assertThat(s3.open().get("a")).isPresent();
    }
}
