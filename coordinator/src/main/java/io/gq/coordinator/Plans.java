package io.gq.coordinator;

import io.gq.core.Feature;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.AssignPartitions;
import io.gq.proto.v1.CoordinatorCommand;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the partitions of server-assigned groups shared out anew, a moment after something has changed. Safe for use by many threads. */
final class Plans {

    private static final Logger LOG = LoggerFactory.getLogger(Plans.class);

    /** Members often come and go together: one assignment for all of them. */
    private static final Duration DELAY = Duration.ofMillis(50);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int EVENTS_LENGTH_MAX = 200;
    private static final String AND_OTHERS = ", and others";

    private final GroupMachine machine;
    private final ShardWriter writer;
    private final Supplier<TopicCatalog> catalog;
    private final Scheduler scheduler;
    private final BooleanSupplier leading;
    private final Map<String, String> due = new ConcurrentHashMap<>();

    Plans(
            GroupMachine machine,
            ShardWriter writer,
            Supplier<TopicCatalog> catalog,
            Scheduler scheduler,
            BooleanSupplier leading) {
        this.machine = machine;
        this.writer = writer;
        this.catalog = catalog;
        this.scheduler = scheduler;
        this.leading = leading;
    }

    /** @param event why, for people; empty: it is known already */
    void planSoon(String group, String event) {
        boolean[] first = new boolean[1];
        due.compute(group, (name, events) -> {
            first[0] = events == null;
            return events == null || events.isEmpty() ? event : together(events, event);
        });
        if (first[0]) {
            scheduler.after(DELAY, () -> plan(group));
        }
    }

    private static String together(String events, String event) {
        if (event.isEmpty() || events.endsWith(event) || events.endsWith(AND_OTHERS)) {
            return events;
        }
        return events.length() + event.length() > EVENTS_LENGTH_MAX ? events + AND_OTHERS : events + ", " + event;
    }

    private void plan(String name) {
        String why = due.remove(name);
        Group group = machine.group(name).orElse(null);
        if (!leading.getAsBoolean()
                || why == null
                || group == null
                || group.members().isEmpty()
                || group.classic()) {
            return;
        }
        TopicCatalog topics = catalog.get();
        if (topics.version() < group.imageVersion()) {
            planSoon(name, why); // this node has not heard of all topics yet
            return;
        }
        AssignPartitions plan = TargetPlanner.plan(group, topics, why.isEmpty() ? "members changed" : why);
        LOG.info(
                "consumer group assigned group={} members={} because=\"{}\"",
                name,
                group.members().size(),
                why);
        CoordinatorCommand.Builder command = CoordinatorCommand.newBuilder().setAssignPartitions(plan);
        if (plan.hasSubscribed()) {
            command.setNeedsFeatureLevel(Feature.GROUP_SUBSCRIPTIONS.level());
        }
        CompletableFuture<?> unused = writer.write(command).exceptionally(failure -> {
            scheduler.after(RETRY, () -> planSoon(name, why));
            return Applied.DONE;
        });
    }
}
