package io.gq.cli.cluster;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Reply;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.RecoveryPlan;
import io.gq.client.admin.TopicDescription;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin recover-partitions}. */
@Command(
        name = "recover-partitions",
        aliases = "recover-replicated",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Reopen partitions without a quorum, accepting data loss.",
            "Use this if a partition cannot elect a leader because too many replicas are damaged or lost"
                    + " or, with durability=replicated, may have lost records in a power failure.",
            "Shows what each replica holds and what may be lost, and asks for confirmation."
                    + " It then trusts enough of the most complete replicas to form a majority, and"
                    + " the others are rebuilt from them. Every replica must respond, because a"
                    + " missing one may hold more records. The command is rejected if the healthy"
                    + " replicas form a majority: they rebuild the others automatically.",
            "If the usable replicas are no majority, --allow-missing keeps only the most complete one, and"
                    + " --survivor keeps the one that you name. Stop the brokers that do not respond first."
        })
@CommandHelp(
        subject = Subject.RECOVERY,
        examples = {
            "gq-admin recover-partitions --dry-run",
            "gq-admin recover-partitions logs 0",
            "gq-admin recover-partitions logs 0 --survivor 2 --dry-run"
        })
public final class RecoverPartitionsCommand extends AdminCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ALL = -1;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TOPIC",
            description = "Topic name. Default: every partition of any topic that needs manual recovery.")
    String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PARTITION",
            description = "Partition number. Default: all of the topic's partitions that have no leader.")
    int partition = ALL;

    @Option(
            names = "--controller",
            description = "Recover the cluster metadata instead of a topic. Use this if the controller has no leader.")
    boolean controller;

    @Option(
            names = "--allow-missing",
            description = "Continue even if some replicas are unreachable or"
                    + " unusable. Records that only they hold are lost.")
    boolean allowMissing;

    @Option(
            names = "--survivor",
            paramLabel = "NODE",
            description = "Keep only the replica on this broker, and rebuild all others from it, even if they"
                    + " hold more records.")
    @Nullable
    Integer survivor;

    @Option(names = "--dry-run", description = "Show the recovery plan without changing anything.")
    boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation. Required if standard input is not a terminal.")
    boolean yes;

    public RecoverPartitionsCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(Admin admin) {
        if (controller && !topic.isEmpty()) {
            throw new UsageException("--controller cannot be combined with a topic (" + topic + ")");
        }
        if (survivor != null && survivor <= 0) {
            throw new UsageException("--survivor: " + survivor + " (expected: a node id)");
        }
        List<RecoveryPlan> plans = topic.isEmpty() && !controller
                ? stuck(admin)
                : named(admin).stream().map(p -> requestPlan(admin, p)).toList();
        if (plans.isEmpty()) {
            done(
                    Map.of("partitions", List.of()),
                    "nothing to recover: no partition needs manual recovery"
                            + " (if one has no leader, run gq-admin why-no-leader;"
                            + " if its other replicas are lost, name one with --survivor)");
            return ExitCodes.OK;
        }
        if (!common.json()) {
            Reply.text(terminal, plans.stream().map(RecoveryText::text).collect(Collectors.joining("\n")));
        }
        if (dryRun) {
            return report(plans);
        }
        if (!confirmed(plans.stream().filter(plan -> plan.refusal().isEmpty()).count())) {
            terminal.say("nothing was changed");
            return ExitCodes.ERROR;
        }
        return report(plans.stream().map(plan -> recover(admin, plan)).toList());
    }

    private List<TopicPartition> named(Admin admin) {
        if (controller) {
            return List.of(TopicPartition.CONTROLLER);
        }
        if (partition != ALL) {
            return List.of(new TopicPartition(topic, partition));
        }
        List<TopicPartition> leaderless = leaderless(admin.topic(topic));
        // where there is none, the cluster says what is wrong with the wish
        return leaderless.isEmpty() ? List.of(new TopicPartition(topic, 0)) : leaderless;
    }

    /** Leaves out elections in progress, and partitions whose brokers are merely down unless the operator names a survivor. */
    private List<RecoveryPlan> stuck(Admin admin) {
        return Topics.lastKnownIncludingInternal(admin).stream()
                .flatMap(t -> leaderless(t).stream())
                .flatMap(p -> plan(admin, p).stream())
                .filter(plan -> survivor != null
                        || (allowMissing && plan.replicas().stream().noneMatch(RecoveryText::isUnreachable))
                        || plan.replicas().stream().anyMatch(RecoveryText::mayNotVote))
                .filter(this::isOnSurvivor)
                .filter(plan -> plan.refusal()
                        .filter(refusal -> refusal.code() == ErrorCode.NOTHING_TO_RECOVER)
                        .isEmpty())
                .toList();
    }

    private boolean isOnSurvivor(RecoveryPlan plan) {
        Integer node = survivor;
        return node == null || plan.replicas().stream().anyMatch(replica -> replica.node() == node);
    }

    private RecoveryPlan requestPlan(Admin admin, TopicPartition of) {
        return survivor == null ? admin.planRecovery(of, allowMissing) : admin.planRecoveryFrom(of, survivor);
    }

    /** Empty where the broker asked is an older one, which recovers topics with durability=replicated only. */
    private Optional<RecoveryPlan> plan(Admin admin, TopicPartition of) {
        try {
            return Optional.of(requestPlan(admin, of));
        } catch (GqException e) {
            if (e.code() == ErrorCode.INVALID_REQUEST) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static List<TopicPartition> leaderless(TopicDescription topic) {
        return topic.partitions().stream()
                .filter(p -> p.leader() == 0)
                .map(PartitionDescription::partition)
                .map(p -> new TopicPartition(topic.name(), p))
                .toList();
    }

    private boolean confirmed(long partitions) {
        if (yes || partitions == 0) {
            return true;
        }
        if (!terminal.answering()) {
            throw new UsageException("--yes is required because standard input is not a terminal; nothing was changed");
        }
        return common.confirms(
                terminal, "Accept the possible data loss and reopen " + Amounts.count(partitions, "partition") + "?");
    }

    private RecoveryPlan recover(Admin admin, RecoveryPlan plan) {
        if (plan.refusal().isPresent()) {
            return plan;
        }
        try {
            RecoveryPlan done = survivor == null ? admin.recover(plan, allowMissing) : admin.recoverFrom(plan);
            return withOutcome(plan, done.leader(), Optional.empty());
        } catch (GqException e) {
            return withOutcome(plan, 0, Optional.of(e));
        }
    }

    private static RecoveryPlan withOutcome(RecoveryPlan plan, int leader, Optional<GqException> refusal) {
        return new RecoveryPlan(
                plan.partition(),
                plan.replicas(),
                plan.trust(),
                plan.mostComplete(),
                leader,
                refusal,
                plan.alone(),
                plan.reportedEndOffset());
    }

    private int report(List<RecoveryPlan> plans) {
        if (common.json()) {
            Reply.json(
                    terminal,
                    Map.of(
                            "partitions",
                            plans.stream()
                                    .map(plan -> RecoveryText.json(
                                            plan, !dryRun && plan.refusal().isEmpty()))
                                    .toList()));
        }
        int exit = ExitCodes.OK;
        for (RecoveryPlan plan : plans) {
            GqException refusal = plan.refusal().orElse(null);
            if (refusal != null && plans.size() == 1) {
                throw refusal;
            } else if (refusal != null) {
                say(plan.partition() + ": " + refusal.code().label() + " " + refusal.code() + ": "
                        + refusal.getMessage());
                exit = ExitCodes.ERROR;
            } else if (!dryRun && plan.leader() == 0) {
                say("recovered " + plan.partition() + ": no leader yet, see gq-admin why-no-leader");
                exit = exit == ExitCodes.OK ? ExitCodes.UNHEALTHY : exit;
            } else if (!dryRun) {
                say("recovered " + plan.partition() + ": node " + plan.leader() + " leads");
            }
        }
        return exit;
    }

    private void say(String message) {
        if (!common.json()) {
            terminal.say(message);
        }
    }
}
