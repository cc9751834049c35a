package io.gq.simulation.network;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.service.Services;
import io.gq.simulation.world.SimulatedProcess;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes the calls of scripted tests to a broker's services, without encoding them. */
public record ServiceDoor(SimulatedProcess process, Services services) {

    public void open(Host host) {
        host.door = this;
    }

    /** Blocks for the result. Fails with a gRPC status, as any other call does. */
    public static <T> T call(
            Caller caller, String address, Function<Services, CompletableFuture<T>> call, Duration timeout) {
        CompletableFuture<T> result = start(caller, address, call);
        caller.process().await(result, timeout);
        if (result.cancel(false)) {
            throw Status.DEADLINE_EXCEEDED.asRuntimeException();
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            throw (StatusRuntimeException) e.getCause();
        }
    }

    /** Cancelling the result cancels the call, as closing a connection does. */
    private static <T> CompletableFuture<T> start(
            Caller caller, String address, Function<Services, CompletableFuture<T>> call) {
        Host target = caller.host().network().host(address);
        Link up = caller.host().linkTo(target);
        Link down = target.linkTo(caller.host());
        CompletableFuture<T> result = new CompletableFuture<>();
        BiConsumer<@Nullable T, @Nullable Throwable> reply = (value, failure) -> down.send(() -> {
            boolean unused = failure == null ? result.complete(value) : result.completeExceptionally(failure);
        });
        up.send(() -> {
            ServiceDoor door = target.door;
            if (door == null || !door.process.alive()) {
                reply.accept(null, Status.UNAVAILABLE.asRuntimeException());
                return;
            }
            door.process.dispatch(() -> {
                CompletableFuture<T> served = door.serve(call);
                var unusedResponse = served.whenComplete((value, failure) -> {
                    if (door.process.alive()) {
                        reply.accept(value, failure == null ? null : ErrorMapping.toStatus(failure));
                    }
                });
                var unusedCancellation = result.whenComplete((value, failure) -> {
                    if (result.isCancelled()) {
                        up.send(() -> door.process.dispatch(() -> served.cancel(false)));
                    }
                });
            });
        });
        return result;
    }

    private <T> CompletableFuture<T> serve(Function<Services, CompletableFuture<T>> call) {
        try {
            return call.apply(services);
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
