package io.gq.objects;

import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectRules;
import io.gq.core.objects.ObjectStore.Availability;
import io.gq.core.objects.ObjectStore.Entry;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.OptionalObjectAttributes;
import software.amazon.awssdk.services.s3.model.RestoreStatus;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Lists the objects below a prefix of a bucket, and finds out which of them are archived. Thread-safe. */
final class S3Listing {

    /** Intelligent-Tiering archives an object after 90 days at the earliest. The margin allows for a wrong clock. */
    private static final Duration TIERING_AGE_MIN = Duration.ofDays(85);

    /** A listing does not show those tiers, and a request for each object is too expensive to repeat for every restore point. */
    private static final Duration TIERING_CHECK_INTERVAL = Duration.ofDays(1);

    private static final int THREADS = 16;

    private record TieringCheck(Instant time, Set<String> archivedKeys) {}

    private final S3Client s3;
    private final String bucket;
    private final String root;
    private final Map<String, TieringCheck> checksByPrefix = new ConcurrentHashMap<>();

    S3Listing(S3Client s3, String bucket, String root) {
        this.s3 = s3;
        this.bucket = bucket;
        this.root = root;
    }

    void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        Instant now = Instant.now();
        // A broker lists the prefixes of deleted topics only once.
        checksByPrefix
                .values()
                .removeIf(old -> old.time().plus(TIERING_CHECK_INTERVAL).isBefore(now));
        TieringCheck last = checksByPrefix.get(prefix);
        boolean due = last == null;
        TieringCheck check = due ? new TieringCheck(now, ConcurrentHashMap.newKeySet()) : last;
        ListObjectsV2Request.Builder request =
                ListObjectsV2Request.builder().bucket(bucket).prefix(root + prefix);
        ListObjectsV2Response page;
        do {
            page = page(request.build());
            List<S3Object> objects = page.contents().stream()
                    .filter(object -> ObjectRules.isName(nameOf(object)))
                    .toList();
            if (due) {
                checkTiers(objects, check);
            }
            for (S3Object object : objects) {
                entries.accept(
                        new Entry(nameOf(object), object.size(), object.lastModified(), availability(object, check)));
            }
            request.continuationToken(page.nextContinuationToken());
        } while (hasNext(page));
        checksByPrefix.put(prefix, check);
    }

    /** Requests the restore status only if it matters, because compatible servers may reject the header. */
    private ListObjectsV2Response page(ListObjectsV2Request request) {
        ListObjectsV2Response page = s3.listObjectsV2(request);
        return page.contents().stream().anyMatch(S3Listing::hasArchiveClass)
                ? s3.listObjectsV2(request.toBuilder()
                        .optionalObjectAttributes(OptionalObjectAttributes.RESTORE_STATUS)
                        .build())
                : page;
    }

    private static boolean hasNext(ListObjectsV2Response page) {
        String token = page.nextContinuationToken();
        boolean hasToken = token != null && !token.isEmpty();
        if (!hasToken && Boolean.TRUE.equals(page.isTruncated())) {
            throw SdkClientException.create(
                    "The listing is truncated, but has no continuation token. The server must support ListObjectsV2.");
        }
        return hasToken;
    }

    private void checkTiers(List<S3Object> objects, TieringCheck check) throws IOException {
        List<String> keys = objects.stream()
                .filter(object -> object.storageClass() == ObjectStorageClass.INTELLIGENT_TIERING
                        && object.lastModified().plus(TIERING_AGE_MIN).isBefore(check.time()))
                .map(S3Object::key)
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<?> checked : keys.stream()
                    .map(key -> threads.submit(() -> checkTier(key, check)))
                    .toList()) {
                checked.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            threads.shutdownNow();
        }
    }

    private void checkTier(String key, TieringCheck check) {
        try {
            if (s3.headObject(head -> head.bucket(bucket).key(key)).archiveStatus() != null) {
                check.archivedKeys().add(key);
            }
        } catch (NoSuchKeyException e) {
            // It was deleted after the listing.
        }
    }

    private static Availability availability(S3Object object, TieringCheck check) {
        if (hasArchiveClass(object)) {
            RestoreStatus status = object.restoreStatus();
            return status != null && Boolean.FALSE.equals(status.isRestoreInProgress())
                    ? Availability.RETRIEVED
                    : Availability.ARCHIVED;
        }
        return check.archivedKeys().contains(object.key()) ? Availability.ARCHIVED : Availability.ONLINE;
    }

    private static boolean hasArchiveClass(S3Object object) {
        return object.storageClass() == ObjectStorageClass.GLACIER
                || object.storageClass() == ObjectStorageClass.DEEP_ARCHIVE;
    }

    private String nameOf(S3Object object) {
        return object.key().substring(root.length());
    }

    /** The SDK reads a response that ends after its headers as a listing without objects. */
    static final class RetryEmptyResponse implements ExecutionInterceptor {

        @Override
        public void afterUnmarshalling(Context.AfterUnmarshalling context, ExecutionAttributes attributes) {
            if (context.response() instanceof ListObjectsV2Response page
                    && page.name() == null
                    && page.isTruncated() == null
                    && !page.hasContents()) {
                throw RetryableException.create("The response is not a listing.");
            }
        }
    }
}
