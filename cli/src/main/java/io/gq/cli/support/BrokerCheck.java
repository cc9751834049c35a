package io.gq.cli.support;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The part of a dry run that only the brokers can decide: permissions, limits, disk space and the availability of leaders. */
public record BrokerCheck(GqClient client, Duration limit, Terminal terminal) {

    /** The number of an input's records or jobs that the brokers check. */
    public static final int SAMPLE_RECORDS = 1_000;

    /** A sample ends with the record that reaches this size. */
    public static final long SAMPLE_BYTES = 4 << 20;

    /** Fails as the change would. See {@link GqClient#dryRun}. */
    public void of(Consumer<GqClient> change) {
        if (!client.dryRun(limit, change)) {
            terminal.say("warning: The brokers did not check permissions and limits, which needs feature level 4.");
        }
    }

    /** Waits for requests of a dry run, and throws the first rejection. */
    public static void await(List<? extends CompletableFuture<?>> requests) {
        for (CompletableFuture<?> request : requests) {
            try {
                var unused = request.join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof GqException failure && failure.code() == ErrorCode.DRY_RUN_PASSED)) {
                    throw e;
                }
            }
        }
    }
}
