package io.gq.objects;

import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.objects.ObjectRules;
import io.gq.core.objects.ObjectStore;
import io.gq.core.objects.OversizedObjectException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Stores objects below a prefix of an S3 bucket. The SDK retries each request with backoff. */
public final class S3Store implements ObjectStore {

    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int NOT_IMPLEMENTED = 501;

    private final S3Client s3;
    private final S3Listing listing;
    private final String bucket;
    private final String root;
    private final S3Caller caller;
    private final S3Uploads uploads;
    private volatile boolean closed;

    /**
     * Resolves the settings and reads the files that they name, but sends no request.
     *
     * @throws StoreSettingsException if the settings are invalid or provide no credentials
     */
    public static ObjectStore open(
            StoreLocation.Bucket bucket, S3Options options, S3Caller caller, Map<String, String> environment) {
        S3Settings settings = S3Settings.of(options, bucket.name(), caller, environment);
        return new S3Store(bucket, settings, S3Credentials.of(options, settings, environment));
    }

    /** @param credentials closed with the store */
    private S3Store(StoreLocation.Bucket location, S3Settings settings, AwsCredentialsProvider credentials) {
        this.bucket = location.name();
        this.root = location.prefix();
        this.caller = settings.caller();
        this.uploads = settings.uploads();
        S3ClientBuilder builder = S3Clients.configure(S3Client.builder(), settings)
                .credentialsProvider(credentials)
                .forcePathStyle(settings.pathStyle())
                // Many compatible servers reject chunked uploads with trailing checksums, so the checksum is a header.
                // Waiting for "100 Continue" would add a round trip to every upload.
                .serviceConfiguration(
                        service -> service.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        builder.overrideConfiguration(builder.overrideConfiguration().toBuilder()
                .addExecutionInterceptor(new S3Listing.RetryEmptyResponse())
                .build());
        settings.endpoint().ifPresent(builder::endpointOverride);
        this.s3 = builder.build();
        this.listing = new S3Listing(s3, bucket, root);
    }

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        ObjectRules.checkContent(ObjectRules.checkName(name), content);
        try {
            upload(name, content, null);
        } catch (RuntimeException e) {
            throw failure("write", name, e);
        }
    }

    @Override
    public boolean putIfAbsent(String name, ByteBuffer content) throws IOException {
        ObjectRules.checkContent(ObjectRules.checkName(name), content);
        try {
            upload(name, content, "*");
            return true;
        } catch (RuntimeException e) {
            int status = e instanceof S3Exception response ? response.statusCode() : 0;
            if (status == PRECONDITION_FAILED) {
                return ObjectRules.holds(this, name, content);
            }
            if (status == NOT_IMPLEMENTED || S3Clients.errorCode(e).equals("NotImplemented")) {
                return checkAndPut(name, content);
            }
            throw failure("write", name, e);
        }
    }

    /** For servers without conditional writes. */
    private boolean checkAndPut(String name, ByteBuffer content) throws IOException {
        Optional<byte[]> existing = get(name);
        if (existing.isPresent()) {
            return content.equals(ByteBuffer.wrap(existing.get()));
        }
        put(name, content);
        return true;
    }

    private void upload(String name, ByteBuffer content, @Nullable String ifNoneMatch) {
        String key = keyOf(name);
        s3.putObject(
                put -> uploads.addHeaders(put.bucket(bucket).key(key).ifNoneMatch(ifNoneMatch), content),
                RequestBody.fromContentProvider(
                        () -> new BufferStream(content.duplicate()), content.remaining(), "application/octet-stream"));
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return download(name, null, (response, body) -> readAll(name, response, body));
    }

    @Override
    public Optional<byte[]> get(String name, int position, int length) throws IOException {
        ObjectRules.checkRange(name, position, length);
        S3Range range = new S3Range(position, length);
        return download(name, range.header(), range::read);
    }

    private interface BodyReader {

        byte[] read(GetObjectResponse response, AbortableInputStream body) throws IOException;
    }

    private Optional<byte[]> download(String name, @Nullable String range, BodyReader reader) throws IOException {
        String key = keyOf(name);
        try {
            return Optional.of(s3.getObject(
                    get -> get.bucket(bucket).key(key).range(range), (response, body) -> read(reader, response, body)));
        } catch (NoSuchKeyException e) {
            return Optional.empty();
        } catch (InvalidObjectStateException e) {
            throw new ArchivedObjectException(locationOf(name), e);
        } catch (RuntimeException e) {
            if (range != null && e instanceof S3Exception response && response.statusCode() == RANGE_NOT_SATISFIABLE) {
                return Optional.of(new byte[0]);
            }
            Optional<OversizedObjectException> oversized = S3Clients.cause(e, OversizedObjectException.class);
            throw oversized.isPresent() ? oversized.get() : failure("read", name, e);
        }
    }

    private static byte[] read(BodyReader reader, GetObjectResponse response, AbortableInputStream body)
            throws OversizedObjectException {
        try {
            return reader.read(response, body);
        } catch (OversizedObjectException e) {
            body.abort();
            throw e;
        } catch (IOException e) {
            body.abort();
            // The SDK retries no other exception from a response transformer.
            throw RetryableException.create("The download failed: " + e.getMessage(), e);
        }
    }

    private byte[] readAll(String name, GetObjectResponse response, InputStream body) throws IOException {
        if (response.contentLength() == null) {
            byte[] content = body.readNBytes(OBJECT_BYTES_MAX + 1);
            ObjectRules.checkStoredSize(locationOf(name), content.length);
            return content;
        }
        return S3Range.readFully(body, ObjectRules.checkStoredSize(locationOf(name), response.contentLength()));
    }

    @Override
    public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        ObjectRules.checkPrefix(prefix);
        try {
            listing.list(prefix, entries);
        } catch (RuntimeException e) {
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
        } catch (RuntimeException e) {
            throw failure("delete", name, e);
        }
    }

    private String keyOf(String name) {
        return root + ObjectRules.checkName(name);
    }

    private IOException failure(String action, String name, RuntimeException e) {
        String start = "Cannot " + action + " " + locationOf(name) + ": ";
        if (closed) {
            return new IOException(start + "The store is closed.", e);
        }
        if (e instanceof SdkException failure) {
            return new IOException(start + S3Clients.describe(failure, caller), e);
        }
        throw e;
    }

    @Override
    public String locationOf(String name) {
        return "s3://" + bucket + "/" + root + name;
    }

    @Override
    public void close() {
        closed = true;
        s3.close();
    }
}
