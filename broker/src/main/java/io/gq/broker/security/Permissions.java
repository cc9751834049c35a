package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupSettings;
import io.gq.core.TopicId;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import io.gq.core.time.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The checks that the wrappers of the services share. Permissions go by name, but a request may give only a topic's id. */
public record Permissions(Authorizer authorizer, ResourceNames names) {

    public boolean allows(Principal principal, Operation operation, String topic) {
        return authorizer.allows(principal, operation, Resource.topic(topic));
    }

    public boolean allows(Principal principal, Operation operation, TopicSpec topic) {
        return allows(principal, operation, name(topic).orElseGet(topic::toString));
    }

    /** @throws BrokerException UNAUTHORIZED if it is not allowed */
    public void check(Principal principal, Operation operation, TopicSpec topic) {
        Optional<String> name = name(topic);
        if (name.isPresent()) {
            authorizer.check(principal, operation, Resource.topic(name.get()));
        } else if (!allows(principal, operation, topic)) {
            // The topic may be newer than this broker's metadata, or deleted, so the client has to refresh its own.
            authorizer.admit(principal);
            throw new BrokerException(ErrorCode.UNKNOWN_TOPIC_ID, "no topic has the id " + topic);
        }
    }

    /** As {@link #check}, with the refusal as a value; null if it is allowed. */
    @Nullable
    BrokerException refusal(Principal principal, Operation operation, TopicSpec topic) {
        try {
            check(principal, operation, topic);
            return null;
        } catch (BrokerException e) {
            return e;
        }
    }

    /** @throws BrokerException UNAUTHORIZED if it is not allowed */
    public void checkGroup(Principal principal, Operation operation, String group) {
        authorizer.check(principal, operation, Resource.group(group));
    }

    /** @throws BrokerException UNAUTHORIZED if an ACL explicitly denies it */
    public void checkGroupNotDenied(Principal principal, Operation operation, String group) {
        if (authorizer.denies(principal, operation, Resource.group(group))) {
            checkGroup(principal, operation, group);
        }
    }

    /** As in Kafka, Create on the cluster covers every topic. */
    public void checkCreate(Principal principal, String topic) {
        boolean byCluster = !allows(principal, Operation.CREATE, topic)
                && authorizer.allows(principal, Operation.CREATE, Resource.CLUSTER);
        authorizer.check(principal, Operation.CREATE, byCluster ? Resource.CLUSTER : Resource.topic(topic));
    }

    /** The broker will create the dead-letter topic and write to it on the caller's behalf. */
    public void checkGroupSettings(Principal principal, String group, Map<String, String> set) {
        checkGroup(principal, Operation.ALTER_CONFIGS, group);
        String topic = set.getOrDefault(GroupSettings.DEAD_LETTER_TOPIC, "").strip();
        if (!topic.isEmpty()) {
            check(principal, Operation.WRITE, TopicSpec.named(topic));
            checkCreate(principal, topic);
        }
    }

    /** A topic's owner removes a queue by removing its share group, so a denial of that queue must stop it. */
    void checkOwnerMayDelete(Principal principal, String group, Predicate<ResourceNames.QueueTopics> removed) {
        if (!authorizer.allows(principal, Operation.DELETE, Resource.group(group))) {
            names.shareGroup(group).stream()
                    .filter(removed)
                    .forEach(queue -> checkGroupNotDenied(principal, Operation.DELETE, queue.queue()));
        }
    }

    /** Checks a permission that the topic's owner does not need, because the call only removes something from the topic. */
    public void checkOrOwns(Principal principal, Operation operation, Resource resource, TopicSpec topic) {
        authorizer.checkOrOwns(
                principal, operation, resource, name(topic).stream().toList());
    }

    /** As the other {@code checkOrOwns}, for a permission on the topic itself. */
    public void checkOrOwns(Principal principal, Operation operation, TopicSpec topic) {
        name(topic)
                .ifPresentOrElse(
                        name -> checkOrOwns(principal, operation, Resource.topic(name), topic),
                        () -> check(principal, operation, topic));
    }

    /**
     * Checks that the caller may list what waits in a topic, as its readers and its owners may.
     *
     * @return whether the list may include the contents of records
     */
    public boolean checkListing(Principal principal, TopicSpec topic) {
        if (!allows(principal, Operation.READ, topic) && allows(principal, Operation.DELETE, topic)) {
            return false;
        }
        check(principal, Operation.READ, topic);
        return true;
    }

    /** The topics that a share group holds; none for any other group. */
    List<String> heldByShareGroup(String group) {
        return names.shareGroup(group).stream()
                .flatMap(queue -> queue.held().stream())
                .toList();
    }

    /** Checks that the caller may describe the group, or that it is a share group and holds a topic that the caller owns. */
    void checkDescribeGroup(Principal principal, String group) {
        authorizer.checkOrOwns(principal, Operation.DESCRIBE, Resource.group(group), heldByShareGroup(group));
    }

    /** @throws BrokerException UNAUTHORIZED unless the caller may consume the topic */
    void checkFetch(Principal principal, TopicId topic) {
        check(principal, Operation.READ, new TopicSpec(Optional.of(topic), ""));
    }

    /** Commits the offsets of the topics that the caller may read, and returns a refusal for each of the others. */
    public CompletableFuture<List<@Nullable BrokerException>> commitPermitted(
            Principal principal,
            List<GroupService.Offset> offsets,
            Function<List<GroupService.Offset>, CompletableFuture<List<@Nullable BrokerException>>> commit) {
        return PartialRequests.split(
                offsets,
                offset -> refusal(
                        principal,
                        Operation.READ,
                        new TopicSpec(
                                Optional.of(offset.topic()),
                                names.topic(offset.topic()).orElse(offset.name()))),
                (offset, refusal) -> refusal,
                commit);
    }

    /** Returns the items whose topic the caller may describe. */
    public <T> List<T> visible(Principal principal, List<T> items, Function<T, String> topic) {
        return items.stream()
                .filter(item -> allows(principal, Operation.DESCRIBE, topic.apply(item)))
                .toList();
    }

    /**
     * Ends a long poll when its caller loses a permission. Cancelling the result cancels the poll, and fails if the poll has
     * already succeeded: its value may be a lease, which only its receiver can release.
     *
     * @param again repeats the call, which then reports the denial
     */
    public <T> CompletableFuture<T> whilePermitted(
            CompletableFuture<T> poll, BooleanSupplier permitted, Supplier<CompletableFuture<T>> again) {
        if (poll.isDone()) {
            return poll;
        }
        AtomicBoolean revoked = new AtomicBoolean();
        Runnable review = () -> {
            if (!permitted.getAsBoolean()) {
                revoked.set(true);
                poll.cancel(false);
            }
        };
        Scheduler.Cancellable watch = authorizer.onChange(review);
        CompletableFuture<T> result = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupt) {
                poll.cancel(false);
                return poll.isCompletedExceptionally() && super.cancel(interrupt);
            }
        };
        var unused = poll.whenComplete((value, failure) -> {
            watch.cancel();
            if (revoked.get() && poll.isCancelled()) {
                var unusedRetry = CompletableFuture.completedFuture(again)
                        .thenCompose(Supplier::get)
                        .whenComplete((v, f) -> settle(result, v, f));
            } else {
                settle(result, value, failure);
            }
        });
        return result;
    }

    /** Returns {@code result}, whose cancellation now reaches {@code source}. */
    static <T> CompletableFuture<T> cancelling(CompletableFuture<T> result, CompletableFuture<?> source) {
        var unused = result.whenComplete((value, failure) -> {
            if (result.isCancelled()) {
                source.cancel(false);
            }
        });
        return result;
    }

    private static <T> void settle(CompletableFuture<T> result, T value, @Nullable Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(failure);
        }
    }

    /** Empty if only an id is given, and no topic has it. */
    public Optional<String> name(TopicSpec topic) {
        return topic.name().isEmpty() && topic.id().isPresent()
                ? names.topic(topic.id().get())
                : Optional.of(topic.name());
    }
}
