package io.gq.cli.half;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessages;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin resolve-half-messages}. */
@Command(
        name = "resolve-half-messages",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Commit, roll back or recheck half messages.",
            "A commit or rollback is final, and must match the outcome of the application's local transaction. Prefer --recheck, which asks the producer group again."
        })
@CommandHelp(
        subject = Subject.TOPICS,
        examples = {
            "gq-admin resolve-half-messages orders --group shop --dead --recheck",
            "gq-admin resolve-half-messages orders 7c9e6679-7425-40de-944b-e07fc1f90ae7 --group shop --commit"
        })
public final class ResolveHalfMessagesCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
    String topic = "";

    @Parameters(index = "1..*", paramLabel = "ID", description = "Ids from list-half-messages.")
    List<String> ids = new ArrayList<>();

    @Option(names = "--group", required = true, paramLabel = "GROUP", description = "The producer group.")
    String group = "";

    @Option(names = "--dead", description = "Select all dead letters of the group instead of ids.")
    boolean dead;

    @Option(names = "--commit", description = "Make the records visible to consumers.")
    boolean commit;

    @Option(names = "--rollback", description = "Discard the records.")
    boolean rollback;

    @Option(names = "--recheck", description = "Restart the checks.")
    boolean recheck;

    @Mixin
    Confirmation confirmation = new Confirmation();

    private long resolved;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public ResolveHalfMessagesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        checkUsage();
        HalfMessages messages = client.halfMessages().within(limit);
        if (confirmation.asks(terminal)) {
            pins().topic(topic);
        }
        // All ids are looked up first, so that a mistyped one changes nothing.
        List<HalfMessage> named =
                ids.stream().distinct().map(id -> find(messages, id)).toList();
        if (dryRun.requested()) {
            validate(dry -> resolveAll(dry.halfMessages().within(limit), named));
            return planned(change(messages, named.size()));
        }
        if (!recheck) {
            confirmation.require(terminal, () -> change(messages, named.size()));
        }
        String outcome = commit ? "committed" : rollback ? "rolled back" : "rechecked";
        try {
            resolveAll(messages, named);
        } catch (GqException e) {
            if (resolved > 0) {
                terminal.say("half messages " + outcome + " before the failure: " + resolved);
            }
            throw e;
        }
        JsonObject json = JsonObject.of("topic", topic).with("group", group).with(outcome.replace(' ', '_'), resolved);
        done(json, "half messages " + outcome + ": " + resolved);
        return ExitCodes.OK;
    }

    private Change change(HalfMessages messages, int named) {
        AtomicLong count = new AtomicLong(named);
        if (dead) {
            messages.forEach(topic, group, true, message -> count.incrementAndGet());
        }
        Change change = new Change((commit ? "commit " : rollback ? "roll back " : "recheck ")
                + Amounts.count(count.get(), dead ? "dead half message" : "half message") + " of group " + group
                + " in topic " + topic);
        return recheck ? change : change.with("The decision cannot be undone.");
    }

    private void checkUsage() {
        if (Stream.of(commit, rollback, recheck).filter(given -> given).count() != 1) {
            throw new UsageException("Specify one of --commit, --rollback and --recheck.");
        }
        if (dead != ids.isEmpty()) {
            throw new UsageException("Specify either ids or --dead.");
        }
        if (group.isEmpty()) {
            throw new UsageException("--group: empty (expected: the name of a producer group)");
        }
    }

    private HalfMessage find(HalfMessages messages, String id) {
        return messages.find(topic, group, id)
                .orElseThrow(() -> new GqException(
                        ErrorCode.UNKNOWN_HALF_MESSAGE,
                        "Group '" + group + "' has no undecided half message '" + id + "' in topic '" + topic
                                + "'; nothing was changed."));
    }

    private void resolveAll(HalfMessages messages, List<HalfMessage> named) {
        if (dead) {
            messages.forEach(topic, group, true, message -> resolve(messages, message));
        } else {
            named.forEach(message -> resolve(messages, message));
        }
    }

    private void resolve(HalfMessages messages, HalfMessage message) {
        if (commit) {
            messages.commit(message);
        } else if (rollback) {
            messages.rollback(message);
        } else {
            messages.recheck(message);
        }
        resolved++;
    }
}
