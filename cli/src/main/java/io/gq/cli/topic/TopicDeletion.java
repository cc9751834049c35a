package io.gq.cli.topic;

import io.gq.cli.queue.QueueBacklog;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.Topics;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.RouteDescription;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.TopicDescription;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Lists what goes with a topic, and what stays. */
final class TopicDeletion {

    private final GqClient client;
    private final Duration limit;
    private final String name;
    private final Change change;
    private final List<String> remains = new ArrayList<>();

    private TopicDeletion(GqClient client, Duration limit, String name) {
        this.client = client;
        this.limit = limit;
        this.name = name;
        this.change = new Change("delete topic " + name);
    }

    /** @throws GqException if the deletion would be rejected */
    static Change of(GqClient client, Duration limit, String name) {
        return new TopicDeletion(client, limit, name).describe();
    }

    private Change describe() {
        Admin admin = client.admin().within(limit);
        TopicDescription topic = Topics.require(admin, name);
        List<RouteDescription> routes = new ArrayList<>();
        change.lookUp(
                        "Its records",
                        () -> change.with(
                                TopicSize.of(admin.describeTopic(name)).text()))
                .lookUp("Its queues", this::addQueues)
                .lookUp("Its routes", () -> admin.routes().list().forEach(status -> routes.add(status.route())));
        addRoutes(routes);
        if (!topic.loading()) {
            change.lookUp("Its schedules", this::addSchedules);
        }
        remains.add("any ACLs that name the topic");
        return change.with(
                "What stays: " + String.join(", ", remains.stream().distinct().toList()) + ".");
    }

    private void addQueues() {
        Queues queues = client.queues().within(limit);
        for (QueueDescription queue : queues.list()) {
            if (queue.topic().equals(name)) {
                change.lookUp(
                        "The backlog of queue " + queue.name(),
                        () -> change.with((queue.jobs() ? "job queue " : "queue ") + queue.name() + ", with "
                                + QueueBacklog.text(queue, queues.depth(queue.name()))));
                remains.add("dead-letter topic " + queue.deadLetterTopic());
            } else if (queue.deadLetterTopic().equals(name)) {
                change.with("the dead letters of queue " + queue.name()
                        + ", which can then no longer be listed or redriven");
            }
        }
    }

    private void addRoutes(List<RouteDescription> routes) {
        for (RouteDescription route : routes) {
            RouteRules rules = route.rules();
            if (rules.targets().contains(name) || rules.deadLetterTopic().equals(name)) {
                throw new GqException(
                        ErrorCode.TOPIC_IN_USE,
                        "Topic '" + name + "' cannot be deleted, because route '" + route.name() + "' writes to it.");
            }
            if (route.source().equals(name)) {
                change.with("route " + route.name() + " to " + String.join(", ", rules.targets()));
                rules.targets().forEach(target -> remains.add("topic " + target));
                remains.add("dead-letter topic " + rules.deadLetterTopic());
            }
        }
    }

    private void addSchedules() {
        Schedules schedules = client.schedules().within(limit);
        long waiting = schedules.next(name, 1).waiting();
        if (waiting > 0) {
            change.with(Amounts.count(waiting, "delayed or scheduled record"))
                    .withNames(
                            "schedule",
                            schedules.named(name).map(Scheduled::name).toList());
        }
    }
}
