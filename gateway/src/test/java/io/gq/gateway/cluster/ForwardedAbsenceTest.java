package io.gq.gateway.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ClusterService;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Principal;
import io.gq.core.service.Services;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ForwardedAbsenceTest {

    private long version;

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN_QUEUE, 0, CURRENT, UNKNOWN_QUEUE",
        "UNKNOWN_QUEUE, 1, CURRENT, NOT_READY",
        "UNKNOWN_QUEUE, 0, CAUGHT_UP, NOT_READY",
        "UNKNOWN_TOPIC, 0, LAST_KNOWN, NOT_READY",
        "UNKNOWN_TOPIC, 0, REPLAYING, NOT_READY",
        "UNKNOWN_GROUP, 0, LAST_KNOWN, UNKNOWN_GROUP"
    })
    void shouldReportAnAbsenceToAPeerOnlyFromCurrentMetadata(
            ErrorCode thrown, int changesAfterLookup, MetadataStatus status, ErrorCode expected) {
        Cluster cluster = new Cluster(backend(status));
        Call<String, String> call =
                cluster.defineRead("find", String.class, new TypeReference<>() {}, (principal, name) -> {
                    version += changesAfterLookup;
                    throw new BrokerException(thrown, "missing");
                });

        ErrorCode reported = cluster.serve(
                        Principal.ANONYMOUS, call.name(), PeerJson.write("name"), new CompletableFuture<>())
                .handle((result, failure) -> Failures.cause(failure).code())
                .join();

        assertThat(reported).isEqualTo(expected);
    }

    private Backend backend(MetadataStatus status) {
        ClusterService metadata = (ClusterService) Proxy.newProxyInstance(
                ClusterService.class.getClassLoader(),
                new Class<?>[] {ClusterService.class},
                (proxy, method, arguments) ->
                        method.getName().equals("metadataVersion") ? (Object) version : completedFuture(status));
        Services services = new Services(
                null, null, null, null, metadata, null, null, null, null, null, null, null, null, null, null, null);
        return new Backend(
                services,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                Runnable::run,
                Runnable::run,
                null,
                null,
                null,
                null);
    }
}
