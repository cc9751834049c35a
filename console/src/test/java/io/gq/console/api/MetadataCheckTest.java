package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.console.http.Failures;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.MetadataStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MetadataCheckTest {

    private boolean known;
    private int confirmations;

    @ParameterizedTest
    @CsvSource({
        "POST, /queues/{queue}/jobs, true, LAST_KNOWN, found, 0",
        "POST, /queues/{queue}/jobs, false, CURRENT, UNKNOWN_QUEUE, 1",
        "POST, /queues/{queue}/jobs, false, CAUGHT_UP, found, 1",
        "GET, /queues/{queue}, false, LAST_KNOWN, NOT_READY, 1",
        "GET, /queues, false, CAUGHT_UP, found, 1",
        "GET, /topics, true, LAST_KNOWN, found, 1",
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
        MetadataCheck check = new MetadataCheck(() -> {
            confirmations++;
            known |= status == MetadataStatus.CAUGHT_UP;
            return completedFuture(status);
        });

        String outcome = check.guard(route)
                .handle(null)
                .handle((result, failure) -> failure == null
                        ? String.valueOf(result)
                        : Failures.cause(failure).code().name())
                .join();

        assertThat(outcome).isEqualTo(expected);
        assertThat(confirmations).isEqualTo(rounds);
    }
}
