package io.gq.broker.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.security.Permissions;
import io.gq.broker.security.ResourceNames;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class AuthorizedQueuesTest {

    private static final Principal WORKER = new Principal("user", "worker");

    private final Permissions permissions = new Permissions(
            (principal, operation, resource) ->
                    operation == Operation.READ && resource.name().startsWith("work"),
            new ResourceNames() {
                @Override
                public Optional<String> topic(TopicId id) {
                    return Optional.empty();
                }

                @Override
                public Optional<QueueTopics> queue(String name) {
                    return Optional.of(new QueueTopics(
                            name,
                            name.equals("work-on-secrets") ? "secret" : "work",
                            "work-dead",
                            false,
                            name.equals("jobs"),
                            name.equals("shared") ? "denied" : ""));
                }
            });
    private final QueueService queues = new AuthorizedQueues(permissions, new FakeQueues());

    @Test
    void shouldNotLoseALeaseThatIsGrantedWhileItsPollIsCancelled() {
        CompletableFuture<String> poll = new CompletableFuture<>();
        CompletableFuture<String> result = permissions.whilePermitted(poll, () -> true, () -> poll);
        // Runs after the poll has succeeded, and before the result knows.
        var unused = poll.thenRun(() -> result.cancel(false));

        poll.complete("lease");

        assertThat(result).isCompletedWithValue("lease");
    }

    @Test
    void shouldCancelThePollWithItsResult() {
        CompletableFuture<String> poll = new CompletableFuture<>();
        CompletableFuture<String> result = permissions.whilePermitted(poll, () -> true, () -> poll);

        assertThat(result.cancel(false)).isTrue();

        assertThat(poll).isCancelled();
        assertThat(result).isCancelled();
    }

    @Test
    void shouldLetAWorkerReadDeadLettersButNotOperateTheQueue() {
        assertThatThrownBy(() -> scan("work", LetterScan.Action.SHOW).join())
                .as("reaches the service")
                .hasRootCauseMessage("queue: work");

        assertDenied(() -> queues.settle(WORKER, "work-on-secrets", List.of()));
        assertDenied(() -> scan("other", LetterScan.Action.LIST));
        assertDenied(() -> scan("work", LetterScan.Action.REDRIVE));
        assertDenied(() -> scan("work", LetterScan.Action.DISCARD));
        assertDenied(() -> queues.purge(WORKER, "work", 0));
        assertDenied(() -> queues.workers(WORKER, "work", "", 1));
        assertDenied(() -> queues.alter(WORKER, "work", policy -> policy.withPaused(true)));
        assertDenied(
                () -> queues.validate(WORKER, new QueueService.NewQueue("work", "work", true, QueuePolicy.DEFAULT), 1));
    }

    @Test
    void shouldNotLetAReaderCancelDelayedRecordsByPurgingItsOwnJobQueue() {
        QueueService reader = new AuthorizedQueues(
                new Permissions(
                        (principal, operation, resource) ->
                                resource.type() == ResourceType.GROUP || operation == Operation.READ,
                        permissions.names()),
                new FakeQueues());
        QueueService writer = new AuthorizedQueues(
                new Permissions((principal, operation, resource) -> true, permissions.names()), new FakeQueues());

        assertDenied(() -> reader.purge(WORKER, "jobs", 0));
        assertThatCode(() -> reader.purge(WORKER, "plain", 0)).doesNotThrowAnyException();
        assertThatCode(() -> writer.purge(WORKER, "jobs", 0)).doesNotThrowAnyException();
    }

    @Test
    void shouldDenyOnAShareGroupsQueueWhatIsDeniedOnTheGroup() {
        Authorizer allButGroup = new Authorizer() {
            @Override
            public boolean allows(Principal principal, Operation operation, Resource resource) {
                return !denies(principal, operation, resource);
            }

            @Override
            public boolean denies(Principal principal, Operation operation, Resource resource) {
                return resource.equals(Resource.group("denied"));
            }
        };
        QueueService service =
                new AuthorizedQueues(new Permissions(allButGroup, permissions.names()), new FakeQueues());

        assertDenied(() -> service.settle(WORKER, "shared", List.of()));
        assertDenied(() -> service.depth(WORKER, "shared"));
        assertDenied(
                () -> service.create(WORKER, new QueueService.NewQueue("shared", "work", false, QueuePolicy.DEFAULT)));
        assertDenied(() -> service.workers(WORKER, "shared", "", 1));
        assertDenied(() -> service.alter(WORKER, "shared", policy -> policy.withPaused(true)));
        assertDenied(() -> service.purge(WORKER, "shared", 0));
        assertDenied(() -> service.delete(WORKER, "shared"));
        assertThatCode(() -> service.purge(WORKER, "plain", 0)).doesNotThrowAnyException();
    }

    private CompletableFuture<LetterScan.Page> scan(String queue, LetterScan.Action action) {
        return queues.deadLetters(
                WORKER, new LetterScan(queue, 0, action, ByteBuffer.allocate(0), 1, Set.of(), Set.of(), null, ""));
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHORIZED));
    }
}
