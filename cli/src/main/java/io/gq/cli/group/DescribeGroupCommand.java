package io.gq.cli.group;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.group.GroupDescription;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin describe-group}. */
@Command(
        name = "describe-group",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Show a consumer group's assignments, offsets and lag.",
            "For each partition, shows its consumer and when and why it was assigned."
                    + " Lag is given in records and as the age of the oldest unread record."
        })
@CommandHelp(subject = Subject.GROUPS, examples = "gq-admin describe-group indexer")
public final class DescribeGroupCommand extends ClientCommand {

    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    @Parameters(paramLabel = "GROUP", description = "Consumer group name.")
    String name = "";

    public DescribeGroupCommand(Terminal terminal) {
        super(terminal);
    }

    private record Owner(GroupDescription.Member member, GroupDescription.Reading reading) {}

    @Override
    protected int run(GqClient client, Duration limit) {
        GroupDescription group = client.groups().within(limit).describe(name);
        Map<TopicPartition, Owner> owners = new HashMap<>();
        group.members()
                .forEach(member -> member.partitions()
                        .forEach(reading -> owners.put(reading.partition(), new Owner(member, reading))));
        Map<TopicPartition, GroupLag> lags =
                group.offsets().isEmpty() ? Map.of() : GroupLag.of(client, group.offsets(), System.currentTimeMillis());
        TreeSet<TopicPartition> all = new TreeSet<>(ORDER);
        all.addAll(owners.keySet());
        all.addAll(group.offsets().keySet());

        Table table =
                new Table("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "LAG TIME", "MEMBER", "SINCE", "REASON");
        List<JsonObject> partitions = new ArrayList<>();
        for (TopicPartition tp : all) {
            Owner owner = owners.get(tp);
            Long offset = group.offsets().get(tp);
            GroupLag lag = lags.get(tp);
            table.row(
                    tp.topic(),
                    tp.partition(),
                    offset == null ? "-" : offset,
                    lag == null ? "-" : lag.end(),
                    lag == null ? "-" : lag.records(),
                    lag == null || lag.age() == null ? "-" : seconds(lag.age()),
                    owner == null ? "-" : called(owner.member()),
                    owner == null ? "-" : seconds(owner.reading().since()),
                    owner == null ? "-" : owner.reading().reason());
            partitions.add(json(tp, offset, lag, owner));
        }
        JsonObject json = JsonObject.of("group", group.group())
                .with("epoch", group.epoch())
                .with("rebalancing", group.rebalancing())
                .with(
                        "members",
                        group.members().stream().map(DescribeGroupCommand::json).toList())
                .with("partitions", partitions);
        reply(
                json,
                "group " + group.group() + ": " + Amounts.count(group.members().size(), "member") + ", epoch "
                        + group.epoch()
                        + (group.rebalancing() == 0
                                ? ""
                                : ", " + Amounts.count(group.rebalancing(), "partition") + " rebalancing")
                        + "\n"
                        + table.text());
        return ExitCodes.OK;
    }

    private static String seconds(Duration time) {
        return time.toSeconds() + " s";
    }

    /** What people know it by. */
    private static String called(GroupDescription.Member member) {
        String name = member.instanceId().isEmpty() ? member.clientId() : member.instanceId();
        // The id of a classic Kafka consumer starts with its name.
        String id = member.id().startsWith(name + "-") ? member.id().substring(name.length() + 1) : member.id();
        return (name.isEmpty() ? "" : name + " ") + id.substring(0, Math.min(8, id.length())) + " " + member.host();
    }

    private static JsonObject json(GroupDescription.Member member) {
        return JsonObject.of("id", member.id())
                .with("instance_id", member.instanceId())
                .with("client_id", member.clientId())
                .with("host", member.host())
                .with("rack", member.rack())
                .with("topics", member.topics())
                .with("pattern", member.pattern());
    }

    private static JsonObject json(TopicPartition tp, Long offset, GroupLag lag, Owner owner) {
        return JsonObject.of("topic", tp.topic())
                .with("partition", tp.partition())
                .with("committed", offset)
                .with("end", lag == null ? null : lag.end())
                .with("lag", lag == null ? null : lag.records())
                .with(
                        "lag_ms",
                        lag == null || lag.age() == null ? null : lag.age().toMillis())
                .with("member", owner == null ? null : owner.member().id())
                .with("since_ms", owner == null ? null : owner.reading().since().toMillis())
                .with("reason", owner == null ? null : owner.reading().reason());
    }
}
