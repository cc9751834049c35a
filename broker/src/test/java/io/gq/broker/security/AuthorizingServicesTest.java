package io.gq.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.FetchService;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicService.NewTopic;
import io.gq.core.service.TopicSpec;
import io.gq.core.time.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class AuthorizingServicesTest {

    private static final Principal ALICE = new Principal("user", "alice");
    private static final TopicId SECRET_ID = new TopicId(new UUID(0, 7));
    private static final Permissions PERMISSIONS = new Permissions(
            (principal, operation, resource) -> !resource.name().startsWith("secret")
                    && !(resource.equals(Resource.CLUSTER) && operation == Operation.CREATE),
            id -> id.equals(SECRET_ID) ? Optional.of("secret") : Optional.empty());

    @Test
    void shouldAskForTheNameOfATopicGivenById() {
        List<TopicSpec> reached = new ArrayList<>();
        ProduceService service = new AuthorizedProduce(PERMISSIONS, (principal, topic, partition, batch, timeout) -> {
            reached.add(topic);
            return new CompletableFuture<>();
        });
        TopicSpec secret = new TopicSpec(Optional.of(SECRET_ID), "");
        TopicSpec unknown = new TopicSpec(Optional.of(new TopicId(new UUID(0, 8))), "");

        assertThat(service.produce(ALICE, secret, 0, ByteBuffer.allocate(1), Duration.ZERO))
                .isCompletedExceptionally();
        assertThat(service.produce(ALICE, unknown, 0, ByteBuffer.allocate(1), Duration.ZERO))
                .isNotDone();
        assertThat(reached).containsExactly(unknown);
    }

    @Test
    void shouldChangeAndDescribeOnlyTopicsTheCallerMay() {
        FakeTopics all = new FakeTopics("logs", "secret");
        TopicService topics = new AuthorizedTopics(PERMISSIONS, all);

        assertThat(topics.list(ALICE)).extracting(TopicDescription::name).containsExactly("logs");
        assertThat(topics.describe(ALICE, topic("logs")).name()).isEqualTo("logs");
        assertRefused(() -> topics.describe(ALICE, topic("secret")));
        assertRefused(() -> topics.alter(ALICE, "secret", Map.of(), List.of()));
        assertRefused(() -> topics.addPartitions(ALICE, "secret", 2, Duration.ZERO));
        assertRefused(() -> topics.create(ALICE, new NewTopic("secret2", 1, 1, Map.of()), Duration.ZERO));
        assertRefused(() -> topics.preview(ALICE, new NewTopic("secret2", 1, 1, Map.of())));
        assertRefused(() -> topics.delete(ALICE, "secret", Duration.ZERO));
        assertThat(topics.delete(ALICE, "logs", Duration.ZERO)).isCompleted();
        assertThat(all.list(ALICE)).extracting(TopicDescription::name).containsExactly("secret");
    }

    @Test
    void shouldReportChangedPermissionsToTheWatchOfAnIdlePartition() {
        List<Runnable> listeners = new ArrayList<>();
        Authorizer changing = new Authorizer() {
            @Override
            public boolean allows(Principal principal, Operation operation, Resource resource) {
                return PERMISSIONS.authorizer().allows(principal, operation, resource);
            }

            @Override
            public Scheduler.Cancellable onChange(Runnable listener) {
                listeners.add(listener);
                return () -> listeners.remove(listener);
            }
        };
        List<String> reached = new ArrayList<>();
        FetchService fetch =
                new AuthorizedFetch(new Permissions(changing, PERMISSIONS.names()), new Recording(reached));
        AtomicInteger changes = new AtomicInteger();

        Scheduler.Cancellable watch = fetch.watch(
                ALICE, new FetchService.IdlePartition(topic("logs"), 0, 0, 0, null), changes::incrementAndGet);
        listeners.forEach(Runnable::run);
        watch.cancel();
        assertThat(changes).hasValue(1);

        fetch.watch(ALICE, new FetchService.IdlePartition(topic("secret"), 0, 0, 0, null), changes::incrementAndGet)
                .cancel();
        assertThat(changes).hasValue(2);
        assertThat(reached).containsExactly("logs");
        assertThat(listeners).isEmpty();
    }

    @Test
    void shouldNotReachTheServiceWhenProducingIsRefused() {
        List<String> reached = new ArrayList<>();
        ProduceService service = new AuthorizedProduce(PERMISSIONS, (principal, topic, partition, batch, timeout) -> {
            reached.add(topic.name());
            return new CompletableFuture<>();
        });

        assertThat(service.produce(ALICE, topic("secret"), 0, ByteBuffer.allocate(1), Duration.ZERO))
                .isCompletedExceptionally();
        assertThat(service.produce(ALICE, topic("open"), 0, ByteBuffer.allocate(1), Duration.ZERO))
                .isNotDone();
        assertThat(reached).containsExactly("open");
    }

    @Test
    void shouldAnswerRefusedPartitionsInTheirPlaceAndAskOnlyForTheOthers() throws Exception {
        List<String> reached = new ArrayList<>();
        FetchService service = new AuthorizedFetch(PERMISSIONS, new Recording(reached));

        List<FetchService.Fetched> fetched =
                service.fetch(ALICE, query("a", "secret1", "b", "secret2")).get();
        assertThat(fetched.stream()
                        .map(f -> f.error() == null ? "ok" : f.error().code().name()))
                .containsExactly("ok", "UNAUTHORIZED", "ok", "UNAUTHORIZED");
        assertThat(fetched.stream().map(FetchService.Fetched::nextOffset)).containsExactly(1000L, 1L, 1002L, 3L);

        List<FetchService.Listed> listed = service.listOffsets(
                        ALICE,
                        List.of(
                                new FetchService.OffsetQuery(topic("secret"), 0, new FetchService.At.Latest()),
                                new FetchService.OffsetQuery(topic("c"), 0, new FetchService.At.Latest())),
                        ReadLevel.COMMITTED)
                .get();
        assertThat(listed.stream().map(l -> l.error() == null)).containsExactly(false, true);
        assertThat(reached).containsExactly("a", "b", "c");
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHORIZED));
    }

    private static FetchService.FetchQuery query(String... topics) {
        List<FetchService.PartitionQuery> partitions = new ArrayList<>();
        for (String topic : topics) {
            partitions.add(new FetchService.PartitionQuery(topic(topic), 0, partitions.size(), 1, 0, 0));
        }
        return new FetchService.FetchQuery(partitions, Duration.ofSeconds(1), 1, 1, ReadLevel.COMMITTED);
    }

    private static TopicSpec topic(String name) {
        return TopicSpec.named(name);
    }

    /** Answers a query at offset n with next offset 1000 + n. */
    private record Recording(List<String> reached) implements FetchService {
        @Override
        public CompletableFuture<List<Fetched>> fetch(Principal principal, FetchQuery query) {
            query.partitions().forEach(p -> reached.add(p.topic().name()));
            return CompletableFuture.completedFuture(query.partitions().stream()
                    .map(p -> new Fetched(ByteBuffer.allocate(0), 0, 0, 1000 + p.offset(), null))
                    .toList());
        }

        @Override
        public Scheduler.Cancellable watch(Principal principal, IdlePartition partition, Runnable changed) {
            reached.add(partition.topic().name());
            return () -> {};
        }

        @Override
        public CompletableFuture<List<Listed>> listOffsets(
                Principal principal, List<OffsetQuery> queries, ReadLevel level) {
            queries.forEach(q -> reached.add(q.topic().name()));
            return CompletableFuture.completedFuture(
                    queries.stream().map(q -> new Listed(5, -1, 1, null)).toList());
        }
    }
}
