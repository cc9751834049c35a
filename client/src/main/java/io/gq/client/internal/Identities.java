package io.gq.client.internal;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Identity;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Binds calls to the objects that they are meant for, so that neither a retry nor a late call reaches a successor. Thread-safe. */
public final class Identities {

    private static final Set<ErrorCode> REJECTIONS =
            Set.of(ErrorCode.UNAUTHORIZED, ErrorCode.UNSUPPORTED_VERSION, ErrorCode.PROTOCOL_MISMATCH);

    private record Key(Identity.Kind kind, String name) {
        Key(NamedObject subject) {
            this(subject.kind(), subject.name());
        }
    }

    private final ClientRuntime runtime;
    private final Map<Key, Identity> pins = new ConcurrentHashMap<>();

    Identities(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    public void pin(NamedObject subject, Duration timeout) {
        lookUp(subject, timeout)
                .ifPresentOrElse(found -> pins.put(new Key(subject), found), () -> pins.remove(new Key(subject)));
    }

    public void unpinAll() {
        pins.clear();
    }

    /** Binds a method to those of its subjects that are pinned. Does not block. */
    public <Q, R> MethodDescriptor<Q, R> pinned(MethodDescriptor<Q, R> method, NamedObject... subjects) {
        return Expectation.bind(
                method,
                Stream.of(subjects).flatMap(subject -> pinOf(subject).stream()).toList());
    }

    /** Binds a method to its subject as pinned, or else as it is now. For a call that is repeated after an unknown outcome. */
    public <Q, R> MethodDescriptor<Q, R> current(MethodDescriptor<Q, R> method, NamedObject subject, Duration timeout) {
        return Expectation.bind(method, identify(subject, timeout));
    }

    /**
     * @param response empty if the subject was replaced after an attempt got no response
     * @param uncertain whether that attempt may have changed the subject
     */
    public record Outcome<R>(Optional<R> response, boolean uncertain) {}

    /** Calls the coordinator of a subject whose identity changes in ordinary use. Unless it is pinned, a conflict leads to another lookup. */
    public <Q, R> Outcome<R> atCoordinator(
            CoordinatorCalls coordinator,
            MethodDescriptor<Q, R> method,
            Q request,
            NamedObject subject,
            Duration timeout,
            Duration attempt) {
        boolean pinned = pinOf(subject).isPresent();
        return runtime.retry(timeout, failure -> !pinned && failure.code() == ErrorCode.CONFLICT, () -> {
            List<Identity> meant = identify(subject, timeout);
            AtomicBoolean lost = new AtomicBoolean();
            Optional<R> response;
            try {
                response = Optional.of(Futures.join(
                        coordinator.call(
                                Expectation.bind(method, meant),
                                request,
                                timeout,
                                attempt,
                                failure -> lost.compareAndSet(false, mayHaveArrived(failure))),
                        method.getBareMethodName() + " of " + subject.name()));
            } catch (GqException e) {
                if (e.code() != ErrorCode.CONFLICT || !lost.get()) {
                    throw e;
                }
                response = Optional.empty();
            }
            return new Outcome<>(
                    response,
                    lost.get() && meant.stream().noneMatch(one -> one.id().equals(Identity.NONE)));
        });
    }

    /** A connection can break after the request has passed. */
    static boolean mayHaveArrived(GqException failure) {
        return failure.outcomeUnknown() || failure.code() == ErrorCode.BROKER_UNAVAILABLE;
    }

    private List<Identity> identify(NamedObject subject, Duration timeout) {
        return pinOf(subject).or(() -> lookUp(subject, timeout)).stream().toList();
    }

    private Optional<Identity> pinOf(NamedObject subject) {
        return Optional.ofNullable(pins.get(new Key(subject)));
    }

    /** If the lookup is rejected, the call itself reports why, or succeeds for a caller who may change the object but not see it. */
    private Optional<Identity> lookUp(NamedObject subject, Duration timeout) {
        try {
            return subject.lookup()
                    .apply(runtime, timeout)
                    .map(id -> subject.kind().of(subject.name(), id));
        } catch (GqException e) {
            if (e.code().kind() == ErrorCode.Kind.NOT_FOUND || REJECTIONS.contains(e.code())) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
