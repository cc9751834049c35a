package io.gq.cli.jobs;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ProgressLine;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that changes the jobs with given ids, or those that match a filter. */
abstract class ChangeJobsCommand extends ClientCommand {

    private static final int IDS_SHOWN = 10;

    /**
     * The words of a command's output.
     *
     * @param verb such as "cancel"
     * @param done such as "cancelled"; also the JSON field of the changed ids
     * @param skippedField the JSON field of the other ids
     */
    record Words(String verb, String done, String skippedField, String skippedReason) {}

    @Parameters(
            arity = "0..*",
            paramLabel = "ID",
            description = "Ids of the jobs. Omit them to select jobs by a filter.")
    List<String> ids = List.of();

    @Mixin
    JobFilter filter = new JobFilter();

    @Option(names = "--all", description = "Select every job to which the command applies.")
    boolean all;

    @Mixin
    JobSelection selection = new JobSelection();

    @Option(names = "--dry-run", description = "Show the selected jobs without changing them.")
    boolean dryRun;

    @Mixin
    Confirmation confirmation = new Confirmation();

    private final JobAction action;
    private final Words words;

    ChangeJobsCommand(Terminal terminal, JobAction action, Words words) {
        super(terminal);
        this.action = action;
        this.words = words;
    }

    @Override
    protected final int run(GqClient client, Duration limit) {
        boolean filtered = !filter.isEmpty() || (ids.isEmpty() && selection.key != null);
        if ((ids.isEmpty() ? 0 : 1) + (filtered ? 1 : 0) + (all ? 1 : 0) != 1) {
            throw new UsageException(
                    "Select the jobs in one way: by their ids, by a filter (--state, --type, --batch, --text, --key), or with --all.");
        }
        if (dryRun) {
            validate(dry -> changeFirst(dry, limit));
        }
        return ids.isEmpty()
                ? changeMatching(new JobSweep(client, selection.queue, action, limit))
                : changeListed(client.jobs(selection.queue).within(limit));
    }

    private void changeFirst(GqClient dry, Duration limit) {
        if (ids.isEmpty()) {
            filter.check();
            new JobSweep(dry, selection.queue, action, limit).changeFirst(states(), this::matches);
        } else {
            JobQueue jobs = dry.jobs(selection.queue).within(limit);
            ids.forEach(id -> action.apply(jobs, id, selection.key));
        }
    }

    private boolean matches(JobStatus job) {
        return filter.matches(job) && (selection.key == null || selection.key.equals(job.key()));
    }

    private int changeListed(JobQueue jobs) {
        Map<Boolean, List<String>> outcome = selection.change(
                jobs,
                ids,
                id -> dryRun
                        ? jobs.status(id, selection.key)
                                .filter(action::appliesTo)
                                .isPresent()
                        : action.apply(jobs, id, selection.key));
        List<String> changed = outcome.get(true);
        List<String> skipped = outcome.get(false);
        List<String> unexplained = new ArrayList<>(skipped);
        if (action == JobAction.RUN_NOW && !skipped.isEmpty()) {
            jobs.status(skipped).stream()
                    .filter(this::matches)
                    .forEach(job -> action.obstacle(job).ifPresent(reason -> {
                        common.remark(terminal, reason);
                        unexplained.remove(job.id());
                    }));
        }
        JsonObject json = JsonObject.of("queue", selection.queue)
                .with(words.done(), changed)
                .with(words.skippedField(), skipped)
                .with("dry_run", dryRun);
        done(
                json,
                (dryRun ? "would " + words.verb() : words.done()) + ": " + changed.size()
                        + JobSelection.skipped(words.skippedReason(), unexplained));
        return skipped.isEmpty() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }

    private int changeMatching(JobSweep sweep) {
        filter.check();
        List<JobState> states = states();
        if (confirmation.asks(terminal)) {
            pins().queue(selection.queue);
            pins().topic(selection.queue);
        }
        Predicate<JobStatus> matches = this::matches;
        Matches found = new Matches();
        try (ProgressLine progress = new ProgressLine(terminal, !common.json())) {
            states.forEach(state -> sweep.matching(state, matches).forEachRemaining(job -> {
                found.add(job);
                progress.show(() -> "matching jobs: " + found.count);
            }));
            progress.erase();
            if (!dryRun && found.count > 0) {
                confirmation.require(
                        terminal, "This will " + words.verb() + " " + found.describe(selection.queue) + ".");
                sweep.run(
                        states,
                        matches.and(found::covers),
                        count -> progress.show(() -> words.done() + ": " + count + " of " + found.count));
            }
        } catch (GqException e) {
            if (sweep.changed() > 0) {
                common.remark(terminal, words.done() + ": " + sweep.changed() + "; run the command again to finish");
            }
            throw e;
        }
        JsonObject json = JsonObject.of("queue", selection.queue)
                .with("matched", found.count)
                .with("changed", sweep.changed())
                .with("first_ids", found.firstIds)
                .with("dry_run", dryRun);
        done(
                json,
                dryRun
                        ? "would " + words.verb() + " " + found.describe(selection.queue)
                        : words.done() + ": " + sweep.changed() + " of " + found.count + " matching");
        return ExitCodes.OK;
    }

    private List<JobState> states() {
        JobState state = filter.state;
        if (state != null && !action.states().contains(state)) {
            throw new UsageException("--state: " + label(state) + " (expected: "
                    + action.states().stream().map(ChangeJobsCommand::label).collect(Collectors.joining(" or ")) + ")");
        }
        return state == null ? action.states() : List.of(state);
    }

    private static String label(JobState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /** The jobs that were counted, so that those enqueued after the question are not changed. */
    private static final class Matches {

        private final Map<Integer, Long> lastOffsets = new HashMap<>();
        private final List<String> firstIds = new ArrayList<>();
        private long count;

        void add(JobStatus job) {
            lastOffsets.merge(job.partition(), job.offset(), Math::max);
            if (firstIds.size() < IDS_SHOWN) {
                firstIds.add(job.id());
            }
            count++;
        }

        boolean covers(JobStatus job) {
            return job.offset() <= lastOffsets.getOrDefault(job.partition(), -1L);
        }

        String describe(String queue) {
            return JobText.jobs(count) + " of queue " + queue
                    + (count == 0 ? "" : ": " + JobText.oneLine(String.join(", ", firstIds)))
                    + (count > firstIds.size() ? " and " + (count - firstIds.size()) + " more" : "");
        }
    }
}
