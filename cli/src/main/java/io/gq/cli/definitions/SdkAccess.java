package io.gq.cli.definitions;

import io.gq.cli.support.Parallel;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteDescription;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.Security;
import io.gq.client.admin.SecurityStatus;
import io.gq.client.admin.TopicDescription;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueChanges;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.definitions.ClusterAccess;
import io.gq.core.definitions.ExchangeAccess;
import io.gq.core.definitions.QueueEntry;
import io.gq.core.definitions.RouteEntry;
import io.gq.core.definitions.ScheduleEntry;
import io.gq.core.definitions.TopicEntry;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.route.RouteDefinition;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.UserDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reaches a cluster through the SDK, whose calls block, on a thread for each call in flight. */
final class SdkAccess implements ClusterAccess, AutoCloseable {

    /** In a dry run, any other rejection may be due to an earlier change of the plan, which was not made. */
    private static final Set<ErrorCode> OBSTACLES = Set.of(
            ErrorCode.UNAUTHORIZED,
            ErrorCode.TENANT_LIMIT_EXCEEDED,
            ErrorCode.DISK_FULL,
            ErrorCode.NO_QUORUM,
            ErrorCode.LEADER_NOT_AVAILABLE,
            ErrorCode.BROKER_UNAVAILABLE,
            ErrorCode.TIMEOUT);

    private final ExecutorService threads = Parallel.threads();
    private final Admin admin;
    private final Queues queues;
    private final Schedules schedules;
    private final Security security;

    private final boolean dryRun;

    /** @param timeout of each call */
    SdkAccess(GqClient client, Duration timeout) {
        this(client, timeout, false);
    }

    /** @param dryRun whether the client is that of {@link GqClient#dryRun} */
    SdkAccess(GqClient client, Duration timeout, boolean dryRun) {
        this.dryRun = dryRun;
        admin = client.admin().within(timeout);
        queues = client.queues().within(timeout);
        schedules = client.schedules().within(timeout);
        security = client.security().within(timeout);
    }

    private <T> CompletableFuture<T> call(Supplier<T> blocking) {
        return CompletableFuture.supplyAsync(blocking, threads);
    }

    private CompletableFuture<?> change(Runnable blocking) {
        return run(() -> attempt(blocking, OBSTACLES::contains));
    }

    private void attempt(Runnable change, Predicate<ErrorCode> failsDryRun) {
        try {
            change.run();
        } catch (GqException e) {
            if (!dryRun || failsDryRun.test(e.code())) {
                throw e;
            }
        }
    }

    private CompletableFuture<?> run(Runnable blocking) {
        return CompletableFuture.runAsync(blocking, threads);
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public CompletableFuture<Caller> caller() {
        return call(() -> {
            SecurityStatus status = security.status();
            return new Caller(status.principal(), status.mode());
        });
    }

    @Override
    public CompletableFuture<List<UserDescription>> users() {
        return call(security::users);
    }

    @Override
    public CompletableFuture<List<Topic>> topics() {
        return call(() -> admin.listTopics().stream().map(SdkAccess::topic).toList());
    }

    private static Topic topic(TopicDescription topic) {
        // A partition has one more replica while one of them moves.
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
        return new Topic(topic.name(), topic.partitions().size(), replicas, topic.config(), topic.loading());
    }

    @Override
    public CompletableFuture<List<QueueEntry>> queues() {
        return call(() -> queues.list().stream().map(SdkAccess::queue).toList());
    }

    private static QueueEntry queue(QueueDescription queue) {
        return QueueEntry.existing(queue.name(), queue.topic(), queue.policy());
    }

    @Override
    public CompletableFuture<List<RouteEntry>> routes() {
        return call(() -> admin.routes().list().stream()
                .map(status -> route(status.route()))
                .toList());
    }

    private static RouteEntry route(RouteDescription route) {
        RouteRules rules = route.rules();
        RouteDefinition definition = new RouteDefinition(
                rules.rules().stream()
                        .map(rule -> new RouteDefinition.Rule(rule.condition(), rule.target()))
                        .toList(),
                rules.everyMatch(),
                rules.defaultTarget(),
                rules.deadLetterTopic());
        return new RouteEntry(route.name(), route.source(), definition, false, route.paused());
    }

    @Override
    public CompletableFuture<List<ScheduleEntry>> schedules(String topic) {
        return call(() -> schedules
                .stored(topic)
                .map(stored -> ScheduleEntry.existing(topic, stored))
                .toList());
    }

    @Override
    public CompletableFuture<Boolean> mayHaveUnnamedSchedules(String topic) {
        return call(() -> {
            Schedules.Page page = schedules.list(topic, "", Schedules.PAGE_MAX);
            return !page.cursor().isEmpty()
                    || page.records().stream()
                            .anyMatch(record -> record.name().isEmpty()
                                    && !(record.cron().isEmpty()
                                            && record.every().isZero()));
        });
    }

    @Override
    public CompletableFuture<List<Acl>> acls() {
        return call(() -> security.acls(AclFilter.ANY));
    }

    @Override
    public CompletableFuture<Topic> previewTopic(TopicEntry topic) {
        return call(() -> topic(admin.validateTopic(newTopic(topic))));
    }

    /** The broker checks permissions and conditions before it looks for the source. */
    @Override
    public CompletableFuture<?> checkRoute(RouteEntry route) {
        return run(() -> {
            try {
                var unused = admin.routes().preview(route.source(), rules(route), 1);
            } catch (GqException e) {
                if (e.code() != ErrorCode.UNKNOWN_TOPIC) {
                    throw e;
                }
            }
        });
    }

    @Override
    public CompletableFuture<?> createTopic(TopicEntry topic) {
        return change(() -> admin.createTopic(newTopic(topic)));
    }

    private static NewTopic newTopic(TopicEntry topic) {
        return new NewTopic(topic.name(), topic.partitions(), topic.replicas(), topic.config());
    }

    @Override
    public CompletableFuture<?> alterTopic(String name, Map<String, String> set, List<String> unset) {
        return change(() -> admin.alterTopic(name, set, unset));
    }

    @Override
    public CompletableFuture<?> addPartitions(String name, int partitions) {
        return change(() -> admin.addPartitions(name, partitions));
    }

    @Override
    public CompletableFuture<?> deleteTopic(String name) {
        return change(() -> admin.deleteTopic(name));
    }

    @Override
    public CompletableFuture<?> createQueue(QueueEntry queue) {
        QueuePolicy policy = queue.policy();
        return change(() -> queues.create(new NewQueue(
                queue.name(),
                queue.topic(),
                queue.fromBeginning(),
                policy.lease(),
                policy.attemptsMax(),
                policy.retryFirst(),
                policy.retryMax(),
                policy.deadLetterTopic(),
                policy.byKey(),
                policy.priorities(),
                policy.retries(),
                policy.hold(),
                policy.jobs(),
                policy.limits(),
                policy.range(),
                policy.config())));
    }

    @Override
    public CompletableFuture<?> alterQueue(QueueEntry queue) {
        QueuePolicy policy = queue.policy();
        QueueChanges changes = new QueueChanges()
                .lease(policy.lease())
                .attemptsMax(policy.attemptsMax())
                .retryFirst(policy.retryFirst())
                .retryMax(policy.retryMax())
                .retries(policy.retries())
                .hold(policy.hold())
                .priorities(policy.priorities())
                .runningMax(policy.limits().running())
                .rate(policy.limits().rate())
                .keyRunningMax(policy.limits().keyRunning())
                .keyRate(policy.limits().keyRate());
        QueueConfig.withDefaults(policy.config()).forEach(changes::config);
        return change(() -> queues.alter(queue.name(), changes));
    }

    @Override
    public CompletableFuture<?> pauseQueue(String name, boolean paused) {
        return change(paused ? () -> queues.pause(name) : () -> queues.resume(name));
    }

    @Override
    public CompletableFuture<?> deleteQueue(String name) {
        return change(() -> queues.delete(name));
    }

    @Override
    public CompletableFuture<?> createRoute(RouteEntry route) {
        return change(() ->
                admin.routes().create(new NewRoute(route.name(), route.source(), rules(route), route.fromBeginning())));
    }

    private static RouteRules rules(RouteEntry route) {
        RouteDefinition definition = route.definition();
        return new RouteRules(
                definition.rules().stream()
                        .map(rule -> new RouteRules.Rule(rule.condition(), rule.target()))
                        .toList(),
                definition.allMatches(),
                definition.defaultTarget(),
                definition.deadLetterTopic());
    }

    @Override
    public CompletableFuture<?> alterRoute(RouteEntry route) {
        return change(() -> admin.routes().alter(route.name(), rules(route)));
    }

    @Override
    public CompletableFuture<?> pauseRoute(String name, boolean paused) {
        return change(
                paused ? () -> admin.routes().pause(name) : () -> admin.routes().resume(name));
    }

    @Override
    public CompletableFuture<?> deleteRoute(String name) {
        return change(() -> admin.routes().delete(name));
    }

    @Override
    public CompletableFuture<?> putSchedule(ScheduleEntry schedule) {
        Integer partition = schedule.partition();
        ProducerRecord record = new ProducerRecord(
                schedule.topic(),
                partition == null ? OptionalInt.empty() : OptionalInt.of(partition),
                OptionalLong.empty(),
                schedule.key(),
                schedule.value(),
                schedule.headersWithTiming(),
                Optional.empty());
        Schedules.Overlap overlap = schedule.skipIfOpen() ? Schedules.Overlap.SKIP : Schedules.Overlap.ALLOW;
        return call(() -> {
            // No other change of the plan affects whether a schedule's timing is valid.
            attempt(
                    () -> schedules.put(schedule.name(), record, overlap),
                    code -> OBSTACLES.contains(code) || code == ErrorCode.INVALID_REQUEST);
            return schedule;
        });
    }

    @Override
    public CompletableFuture<?> pauseSchedule(String topic, String name, boolean paused) {
        return change(paused ? () -> schedules.pause(topic, name) : () -> schedules.resume(topic, name));
    }

    @Override
    public CompletableFuture<?> deleteSchedule(String topic, String name) {
        return change(() -> schedules.delete(topic, name));
    }

    @Override
    public CompletableFuture<?> createAcls(List<Acl> acls) {
        return change(() -> security.createAcls(acls));
    }

    @Override
    public CompletableFuture<?> deleteAcls(List<Acl> acls) {
        return change(() -> security.deleteAcls(acls.stream().map(AclFilter::of).toList()));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    @Override
    public ExchangeAccess exchanges() {
        return new ExchangeAccess() {
            @Override
            public CompletableFuture<List<Exchange>> list() {
                return call(() -> admin.exchanges().list());
            }

            @Override
            public CompletableFuture<List<Binding>> bindings() {
                return call(() -> admin.exchanges().bindings(false));
            }

            @Override
            public CompletableFuture<?> create(Exchange exchange) {
                return change(() -> admin.exchanges().create(exchange));
            }

            @Override
            public CompletableFuture<?> delete(String name) {
                return change(() -> admin.exchanges().delete(name));
            }

            @Override
            public CompletableFuture<?> bind(Binding binding) {
                return change(() -> admin.exchanges().bind(binding));
            }

            @Override
            public CompletableFuture<?> unbind(Binding binding) {
                return change(() -> admin.exchanges().unbind(binding));
            }
        };
    }
}
