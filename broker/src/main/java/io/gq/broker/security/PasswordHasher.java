package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Passwords;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Hashes passwords apart from the threads that serve calls. Thread-safe. */
public final class PasswordHasher {

    private final Executor executor;
    private final RandomGenerator random;

    /** @param executor rejects tasks when its short queue is full, which bounds the processor time that anonymous callers can use */
    public PasswordHasher(Executor executor, RandomGenerator random) {
        this.executor = executor;
        this.random = random;
    }

    /** Returns a credential for each mechanism. */
    CompletableFuture<List<ScramCredential>> credentials(String password) {
        Passwords.check(password);
        return run(() -> Arrays.stream(ScramMechanism.values())
                .map(mechanism -> ScramCredential.of(mechanism, password, random))
                .toList());
    }

    CompletableFuture<Boolean> matches(ScramCredential credential, String password) {
        return run(() -> credential.matches(password));
    }

    private <T> CompletableFuture<T> run(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new BrokerException(ErrorCode.THROTTLED, "The broker is hashing too many passwords; try again."));
        }
    }
}
