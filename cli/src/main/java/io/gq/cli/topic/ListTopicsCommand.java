package io.gq.cli.topic;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Shown;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq-admin list-topics}. */
@Command(
        name = "list-topics",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "List topics with their partition and replica counts.")
@CommandHelp(subject = Subject.TOPICS, examples = "gq-admin list-topics --size")
public final class ListTopicsCommand extends AdminCommand {

    @Option(
            names = "--size",
            description =
                    "Also show each topic's records and bytes, counting one replica. Sends a request per topic, with a default timeout of 30s.")
    boolean size;

    @Option(
            names = "--last-known",
            description =
                    "List what one broker knows, which may be out of date. Works while the controller has no quorum.")
    boolean lastKnown;

    public ListTopicsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        List<String> heads = new ArrayList<>(List.of("TOPIC", "PARTITIONS", "REPLICAS", "WITHOUT LEADER"));
        if (size) {
            heads.addAll(List.of("RECORDS", "BYTES"));
        }
        List<TopicDescription> topics = lastKnown ? admin.lastKnownTopics() : admin.listTopics();
        Map<String, TopicSize> sizes = size ? sizes(admin, topics) : Map.of();
        // Scripts parse this table, so it keeps its columns unless there is something to report.
        boolean anyLoading = topics.stream().anyMatch(TopicDescription::loading);
        if (anyLoading) {
            heads.add("STATE");
        }
        Table table = new Table(heads.toArray(String[]::new));
        List<Map<String, Object>> json = new ArrayList<>();
        for (TopicDescription topic : topics) {
            long leaderless =
                    topic.partitions().stream().filter(p -> p.leader() == 0).count();
            int replicas = topic.partitions().isEmpty()
                    ? 0
                    : topic.partitions().get(0).replicas().size();
            List<Object> row =
                    new ArrayList<>(List.of(topic.name(), topic.partitions().size(), replicas, leaderless));
            Map<String, Object> one = Shown.json(topic);
            if (size) {
                TopicSize held = Objects.requireNonNull(sizes.get(topic.name()));
                row.addAll(List.of(held.records(), held.bytes()));
                one.put("records", held.records());
                one.put("bytes", held.bytes());
                one.put("exact", held.exact());
                warnIfInexact(topic.name(), held);
            }
            if (anyLoading) {
                row.add(Shown.state(topic));
            }
            table.row(row.toArray());
            json.add(one);
        }
        reply(json, table.text());
        return ExitCodes.OK;
    }

    private Map<String, TopicSize> sizes(Admin admin, List<TopicDescription> topics) {
        Admin patient = admin.within(common.timeout(Topics.REPLICAS_TIMEOUT));
        return TopicSize.byTopic(topics.stream().map(TopicDescription::name).toList(), patient::describeTopic);
    }

    private void warnIfInexact(String topic, TopicSize held) {
        if (!held.exact()) {
            terminal.say("warning: The size of topic " + topic + " may be too low: no leader responded for "
                    + Amounts.count(held.partitions() - held.current(), "partition") + ".");
        }
    }
}
