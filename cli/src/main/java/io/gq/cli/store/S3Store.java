package io.gq.cli.store;

import io.gq.cli.support.IoConsumer;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Stores objects below a prefix of an S3 bucket. The SDK retries each request with backoff. */
final class S3Store implements ObjectStore {

    private static final int ATTEMPTS = 6;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /** The read timeout does not cover an upload that the server has stopped reading. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

    private static final int PRECONDITION_FAILED = 412;

    private final S3Client s3;
    private final String bucket;
    private final String root;

    /** @param root empty, or a key prefix that ends with a slash */
    S3Store(String bucket, String root, S3Settings settings) {
        this.bucket = bucket;
        this.root = root;
        // The explicit region, credentials, defaults mode and empty profile keep the SDK from probing for instance
        // metadata.
        S3ClientBuilder builder = S3Client.builder()
                .region(settings.region())
                .credentialsProvider(settings.credentials())
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(client -> client.defaultProfileFile(
                                ProfileFile.aggregator().build())
                        .apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .build()))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(READ_TIMEOUT))
                // Many compatible servers reject chunked uploads with trailing checksums, so the checksum is a header.
                .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        settings.endpoint().ifPresent(uri -> builder.endpointOverride(uri).forcePathStyle(true));
        this.s3 = builder.build();
    }

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        try {
            upload(name, content, null);
        } catch (SdkException e) {
            throw failure("write", name, e);
        }
    }

    @Override
    public boolean putIfAbsent(String name, ByteBuffer content) throws IOException {
        try {
            upload(name, content, "*");
            return true;
        } catch (SdkException e) {
            if (e instanceof S3Exception response && response.statusCode() == PRECONDITION_FAILED) {
                return ObjectRules.holds(this, name, content);
            }
            throw failure("write", name, e);
        }
    }

    private void upload(String name, ByteBuffer content, @Nullable String ifNoneMatch) {
        String key = keyOf(name);
        ObjectRules.checkContent(name, content);
        ByteBuffer heap = content.hasArray()
                ? content
                : ByteBuffer.allocate(content.remaining())
                        .put(content.duplicate())
                        .flip();
        CRC32C crc = new CRC32C();
        crc.update(heap.duplicate());
        String checksum = Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) crc.getValue())
                        .array());
        s3.putObject(
                put -> put.bucket(bucket).key(key).checksumCRC32C(checksum).ifNoneMatch(ifNoneMatch),
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(
                                heap.array(), heap.arrayOffset() + heap.position(), heap.remaining()),
                        heap.remaining(),
                        "application/octet-stream"));
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        String key = keyOf(name);
        try {
            return Optional.of(s3.getObject(get -> get.bucket(bucket).key(key), (response, body) -> {
                byte[] content = new byte[ObjectRules.checkStoredSize(locationOf(name), response.contentLength())];
                if (body.readNBytes(content, 0, content.length) < content.length) {
                    throw new EOFException("the response ended early");
                }
                return content;
            }));
        } catch (NoSuchKeyException e) {
            return Optional.empty();
        } catch (SdkException e) {
            throw e.getCause() instanceof OversizedObjectException oversized ? oversized : failure("read", name, e);
        }
    }

    @Override
    public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        ObjectRules.checkPrefix(prefix);
        try {
            for (S3Object object : s3.listObjectsV2Paginator(
                            list -> list.bucket(bucket).prefix(root + prefix))
                    .contents()) {
                String name = object.key().substring(root.length());
                if (ObjectRules.isName(name)) {
                    entries.accept(new Entry(name, object.size(), object.lastModified()));
                }
            }
        } catch (SdkException e) {
            throw failure("list", prefix, e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        String key = keyOf(name);
        try {
            s3.deleteObject(delete -> delete.bucket(bucket).key(key));
        } catch (NoSuchKeyException e) {
            // Some compatible servers report this, although S3 does not.
        } catch (SdkException e) {
            throw failure("delete", name, e);
        }
    }

    private String keyOf(String name) {
        return root + ObjectRules.checkName(name);
    }

    private IOException failure(String action, String name, SdkException e) {
        String reason = e instanceof S3Exception response && response.awsErrorDetails() != null
                ? response.awsErrorDetails().errorMessage() + " (HTTP " + response.statusCode() + ", "
                        + response.awsErrorDetails().errorCode() + ")"
                : e.getMessage();
        return new IOException("Cannot " + action + " " + locationOf(name) + ": " + reason, e);
    }

    @Override
    public String locationOf(String name) {
        return "s3://" + bucket + "/" + root + name;
    }

    @Override
    public void close() {
        s3.close();
    }
}
