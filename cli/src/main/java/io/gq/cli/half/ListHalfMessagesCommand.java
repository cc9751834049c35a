package io.gq.cli.half;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.half.HalfMessage;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin list-half-messages}. */
@Command(
        name = "list-half-messages",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List the undecided half messages of a topic.",
            "A pending message is still checked with its producer group. A dead one has used up its checks. The table shows the start of the first record; JSON has all records."
        })
@CommandHelp(
        subject = Subject.TOPICS,
        examples = {"gq-admin list-half-messages orders", "gq-admin list-half-messages orders --group shop --dead"})
public final class ListHalfMessagesCommand extends ClientCommand {

    private static final int CHARACTERS_SHOWN = 40;

    @Parameters(paramLabel = "TOPIC", description = "Topic name.")
    String topic = "";

    @Option(names = "--group", paramLabel = "GROUP", description = "Only this producer group.")
    String group = "";

    @Option(names = "--dead", description = "Only dead letters.")
    boolean dead;

    public ListHalfMessagesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        ListOutput out = new ListOutput(
                terminal, common.json(), "ID", "GROUP", "PARTITION", "STATE", "PREPARED", "CHECKS", "KEY", "VALUE");
        client.halfMessages()
                .within(limit)
                .forEach(
                        topic,
                        group,
                        dead,
                        message -> out.add(
                                json(message),
                                message.id(),
                                message.group(),
                                message.topicPartition().partition(),
                                state(message),
                                message.prepared(),
                                message.checks(),
                                start(message.records().get(0).key()),
                                start(message.records().get(0).value())));
        out.finish();
        return ExitCodes.OK;
    }

    private static JsonObject json(HalfMessage message) {
        return JsonObject.of("id", message.id())
                .with("group", message.group())
                .with("partition", message.topicPartition().partition())
                .with("state", state(message))
                .with("prepared_ms", message.prepared().toEpochMilli())
                .with("checks", message.checks())
                .with(
                        "next_check_ms",
                        message.nextCheck().map(Instant::toEpochMilli).orElse(null))
                .with(
                        "records",
                        message.records().stream()
                                .map(ListHalfMessagesCommand::json)
                                .toList());
    }

    private static JsonObject json(Record record) {
        return JsonObject.of("key", record.key() == null ? null : BrokerHeaders.text(record.key()))
                .with("value", record.value() == null ? null : BrokerHeaders.text(record.value()));
    }

    private static String state(HalfMessage message) {
        return message.dead() ? "dead" : "pending";
    }

    private static String start(@Nullable ByteBuffer bytes) {
        String text = BrokerHeaders.text(bytes);
        return text.codePointCount(0, text.length()) <= CHARACTERS_SHOWN
                ? text
                : text.substring(0, text.offsetByCodePoints(0, CHARACTERS_SHOWN)) + "...";
    }
}
