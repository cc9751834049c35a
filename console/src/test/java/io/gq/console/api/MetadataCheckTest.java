package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Failures;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MetadataCheckTest {

    private boolean known;
    private int confirmations;

    @ParameterizedTest
    @CsvSource({
        "POST, /queues/{queue}/jobs, true, LAST_KNOWN, found, 0",
        "POST, /queues/{queue}/jobs, false, CURRENT, UNKNOWN_QUEUE, 1",
        "GET, /queues/{queue}, true, CUT_OFF, found, 0",
        "GET, /routes/{route}, true, CUT_OFF, found, 1",
        "GET, /groups, true, CUT_OFF, found, 1",
        "GET, /users, true, CUT_OFF, NOT_READY, 1",
        "GET, /definitions, true, LAST_KNOWN, NOT_READY, 1",
        "POST, /definitions/apply, true, LAST_KNOWN, NOT_READY, 1",
        "POST, /acls/delete, true, LAST_KNOWN, NOT_READY, 1",
        "GET, /topics/{topic}/readers, true, LAST_KNOWN, NOT_READY, 1",
        "GET, /brokers/{broker}, false, CUT_OFF, NOT_READY, 1",
        "GET, /partitions, false, CAUGHT_UP, found, 1",
        "POST, /queues/{queue}/jobs, false, CAUGHT_UP, found, 1",
        "GET, /queues/{queue}, false, LAST_KNOWN, NOT_READY, 1",
        "GET, /queues, false, CAUGHT_UP, found, 1",
        "GET, /topics, true, LAST_KNOWN, NOT_READY, 1",
        "GET, /topics, true, REPLAYING, NOT_READY, 1",
        "GET, /routes/{route}, false, CURRENT, UNKNOWN_QUEUE, 1",
        "GET, /routes/{route}, false, LAST_KNOWN, NOT_READY, 1",
        "GET, /doctor, true, REPLAYING, found, 0",
        "GET, /brokers/{broker}, true, REPLAYING, found, 0",
        "POST, /topics/{topic}/partitions/{partition}/recover, true, REPLAYING, found, 0"
    })
    void shouldReportAnAbsenceOnlyFromConfirmedMetadata(
            String method, String path, boolean knownFirst, MetadataStatus status, String expected, int rounds) {
        known = knownFirst;
        Routes.Route route = new Routes.Route(method, path, List.of(), Routes.Kind.PLAIN, request -> {
            if (!known) {
                throw new BrokerException(ErrorCode.UNKNOWN_QUEUE, "missing");
            }
            return completedFuture("found");
        });
        Supplier<CompletableFuture<MetadataStatus>> confirm = () -> {
            confirmations++;
            known |= status == MetadataStatus.CAUGHT_UP;
            return completedFuture(status);
        };
        MetadataCheck check =
                new MetadataCheck(confirm, () -> confirm.get().thenAccept(MetadataStatus::requireConfirmed));

        String outcome = check.guard(route)
                .handle(null)
                .handle((result, failure) -> failure == null
                        ? String.valueOf(result)
                        : Failures.cause(failure).code().name())
                .join();

        assertThat(outcome).isEqualTo(expected);
        assertThat(confirmations).isEqualTo(rounds);
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /topics/{topic}, true",
        "POST, /routes, true",
        "PATCH, /quotas, true",
        "DELETE, /issuers/{issuer}, true",
        "POST, /topics/{topic}/truncate, false",
        "POST, /topics/{topic}/partitions/{partition}/recover, false"
    })
    void shouldFailADryRunIfTheRealRequestNeedsTheController(String method, String path, boolean fails) {
        Routes.Route route =
                new Routes.Route(method, path, List.of(), Routes.Kind.CHANGE, request -> completedFuture("passed"));
        Supplier<CompletableFuture<MetadataStatus>> confirm = () -> completedFuture(MetadataStatus.LAST_KNOWN);
        MetadataCheck check =
                new MetadataCheck(confirm, () -> confirm.get().thenAccept(MetadataStatus::requireConfirmed));
        Request dryRun = (Request) Proxy.newProxyInstance(
                Request.class.getClassLoader(),
                new Class<?>[] {Request.class},
                (self, called, arguments) -> Principal.ANONYMOUS.inDryRun());

        assertThat(check.guard(route).handle(dryRun).isCompletedExceptionally()).isEqualTo(fails);
    }
}
