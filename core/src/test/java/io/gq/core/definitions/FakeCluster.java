package io.gq.core.definitions;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.security.Acl;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.UserDescription;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** A cluster in memory, which records the changes that it is asked for. */
final class FakeCluster implements ClusterAccess {

    final Map<String, String> defaults = new TreeMap<>(Map.of(
            "retention_ms", "604800000",
            "retention_bytes", "-1",
            "max_message_size", "1048576",
            "cleanup_policy", "delete",
            "delete_retention_ms", "86400000",
            "min_cleanable_dirty_ratio", "0.5",
            "deduplication_enabled", "false",
            "deduplication_window_ms", "600000",
            "durability", "fsync"));
    final Map<String, Topic> topics = new TreeMap<>();
    final Map<String, QueueEntry> queues = new TreeMap<>();
    final Map<String, RouteEntry> routes = new TreeMap<>();
    final Map<String, ScheduleEntry> schedules = new TreeMap<>();
    final Set<Acl> acls = new TreeSet<>();
    final List<UserDescription> users = new ArrayList<>();
    private final List<Exchange> exchanges = new ArrayList<>();
    private final List<Binding> bindings = new ArrayList<>();
    final List<String> changes = new ArrayList<>();

    /** The error of each call that fails, by its description. */
    final Map<String, ErrorCode> failing = new HashMap<>();

    Caller caller = new Caller("user:anonymous", SecurityMode.OPEN);
    int brokersUp = 3;
    Instant now = Instant.parse("2027-01-10T12:00:00Z");

    private <T> CompletableFuture<T> read(String call, T result) {
        ErrorCode code = failing.get(call);
        if (code != null) {
            throw new BrokerException(code, "It fails.");
        }
        return completedFuture(result);
    }

    private CompletableFuture<?> change(String call, Runnable effect) {
        return read(call, call).thenRun(() -> {
            changes.add(call);
            effect.run();
        });
    }

    @Override
    public ExchangeAccess exchanges() {
        return new ExchangeAccess() {
            @Override
            public CompletableFuture<List<Exchange>> list() {
                return CompletableFuture.completedFuture(List.copyOf(exchanges));
            }

            @Override
            public CompletableFuture<List<Binding>> bindings() {
                return CompletableFuture.completedFuture(List.copyOf(bindings));
            }

            @Override
            public CompletableFuture<?> create(Exchange exchange) {
                exchanges.add(exchange);
                return record("create exchange " + exchange.name());
            }

            @Override
            public CompletableFuture<?> delete(String name) {
                exchanges.removeIf(exchange -> exchange.name().equals(name));
                return record("delete exchange " + name);
            }

            @Override
            public CompletableFuture<?> bind(Binding binding) {
                bindings.add(binding);
                return record("bind " + binding);
            }

            @Override
            public CompletableFuture<?> unbind(Binding binding) {
                bindings.remove(binding);
                return record("unbind " + binding);
            }

            private CompletableFuture<?> record(String change) {
                return CompletableFuture.completedFuture(changes.add(change));
            }
        };
    }

    @Override
    public CompletableFuture<Caller> caller() {
        return completedFuture(caller);
    }

    @Override
    public CompletableFuture<List<UserDescription>> users() {
        return read("users", users);
    }

    @Override
    public CompletableFuture<List<Topic>> topics() {
        return completedFuture(List.copyOf(topics.values()));
    }

    @Override
    public CompletableFuture<List<QueueEntry>> queues() {
        return completedFuture(List.copyOf(queues.values()));
    }

    @Override
    public CompletableFuture<List<RouteEntry>> routes() {
        return completedFuture(List.copyOf(routes.values()));
    }

    @Override
    public CompletableFuture<List<ScheduleEntry>> schedules(String topic) {
        return read(
                "schedules " + topic,
                schedules.values().stream()
                        .filter(schedule -> schedule.topic().equals(topic))
                        .toList());
    }

    @Override
    public CompletableFuture<Boolean> mayHaveUnnamedSchedules(String topic) {
        return read("unnamed schedules " + topic, false);
    }

    @Override
    public Instant now() {
        return now;
    }

    @Override
    public CompletableFuture<List<Acl>> acls() {
        return read("acls", List.copyOf(acls));
    }

    @Override
    public CompletableFuture<Topic> previewTopic(TopicEntry topic) {
        return read("preview", topic).thenApply(this::created);
    }

    private Topic created(TopicEntry topic) {
        if (!defaults.keySet().containsAll(topic.config().keySet())) {
            throw new BrokerException(ErrorCode.INVALID_CONFIG, "unknown topic setting for '" + topic.name() + "'");
        }
        int replicas = topic.replicas() == 0 ? 3 : topic.replicas();
        if (replicas > brokersUp) {
            throw new BrokerException(ErrorCode.INVALID_REPLICAS, "Too few brokers are up.");
        }
        Map<String, String> config = new TreeMap<>(defaults);
        config.putAll(topic.config());
        return new Topic(topic.name(), Math.max(1, topic.partitions()), replicas, config, false);
    }

    @Override
    public CompletableFuture<?> checkRoute(RouteEntry route) {
        return read("check route " + route.name(), route);
    }

    @Override
    public CompletableFuture<?> createTopic(TopicEntry topic) {
        return change(
                "create topic " + topic.name() + " " + topic.config(), () -> topics.put(topic.name(), created(topic)));
    }

    private void ensureTopic(String name) {
        topics.putIfAbsent(name, created(new TopicEntry(name, 1, 0, Map.of())));
    }

    @Override
    public CompletableFuture<?> alterTopic(String name, Map<String, String> set, List<String> unset) {
        return change("alter topic " + name + " " + set + " " + unset, () -> {
            Map<String, String> config = topics.get(name).config();
            config.putAll(set);
            unset.forEach(key -> config.put(key, defaults.get(key)));
        });
    }

    @Override
    public CompletableFuture<?> addPartitions(String name, int partitions) {
        return change(
                "add partitions " + name,
                () -> topics.compute(
                        name, (key, topic) -> new Topic(name, partitions, topic.replicas(), topic.config(), false)));
    }

    @Override
    public CompletableFuture<?> deleteTopic(String name) {
        return change("delete topic " + name, () -> topics.remove(name));
    }

    @Override
    public CompletableFuture<?> createQueue(QueueEntry queue) {
        return change("create queue " + queue.name() + (queue.fromBeginning() ? " from the beginning" : ""), () -> {
            ensureTopic(queue.policy().deadLetterTopic());
            store(queue, false);
        });
    }

    private void store(QueueEntry queue, boolean paused) {
        queues.put(
                queue.name(),
                QueueEntry.existing(queue.name(), queue.topic(), queue.policy().withPaused(paused)));
    }

    @Override
    public CompletableFuture<?> alterQueue(QueueEntry queue) {
        return change(
                "alter queue " + queue.name(),
                () -> store(queue, queues.get(queue.name()).paused()));
    }

    @Override
    public CompletableFuture<?> pauseQueue(String name, boolean paused) {
        return change("pause queue " + name + " " + paused, () -> store(queues.get(name), paused));
    }

    @Override
    public CompletableFuture<?> deleteQueue(String name) {
        return change("delete queue " + name, () -> queues.remove(name));
    }

    @Override
    public CompletableFuture<?> createRoute(RouteEntry route) {
        return change("create route " + route.name(), () -> storeRoute(route, false));
    }

    private void storeRoute(RouteEntry route, boolean paused) {
        ensureTopic(route.definition().deadLetterTopic());
        routes.put(route.name(), new RouteEntry(route.name(), route.source(), route.definition(), false, paused));
    }

    @Override
    public CompletableFuture<?> alterRoute(RouteEntry route) {
        return change(
                "alter route " + route.name(),
                () -> storeRoute(route, routes.get(route.name()).paused()));
    }

    @Override
    public CompletableFuture<?> pauseRoute(String name, boolean paused) {
        return change("pause route " + name + " " + paused, () -> storeRoute(routes.get(name), paused));
    }

    @Override
    public CompletableFuture<?> deleteRoute(String name) {
        return change("delete route " + name, () -> routes.remove(name));
    }

    @Override
    public CompletableFuture<?> putSchedule(ScheduleEntry schedule) {
        int partition = schedule.partitionIn(topics.get(schedule.topic()).partitions());
        return change(
                "put schedule " + schedule.id(),
                () -> schedules.compute(
                        schedule.id(),
                        (id, before) ->
                                schedule.withPartition(partition).withPaused(before != null && before.paused())));
    }

    @Override
    public CompletableFuture<?> pauseSchedule(String topic, String name, boolean paused) {
        return change(
                "pause schedule " + name + " " + paused,
                () -> schedules.compute(topic + "/" + name, (id, schedule) -> schedule.withPaused(paused)));
    }

    @Override
    public CompletableFuture<?> deleteSchedule(String topic, String name) {
        return change("delete schedule " + name, () -> schedules.remove(topic + "/" + name));
    }

    @Override
    public CompletableFuture<?> createAcls(List<Acl> created) {
        return change(
                "create " + created.size() + " ACLs from " + created.get(0).permission(), () -> acls.addAll(created));
    }

    @Override
    public CompletableFuture<?> deleteAcls(List<Acl> deleted) {
        return change(
                "delete " + deleted.size() + " ACLs from " + deleted.get(0).permission(),
                () -> deleted.forEach(acls::remove));
    }
}
