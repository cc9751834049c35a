package io.gq.cli.backup;

import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.UsageException;
import io.gq.client.backup.Backups;
import io.gq.client.backup.RestorePoint;
import io.gq.core.NameGlobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Which topics a restore point may lack. */
final class OmitOptions {

    /** Long enough for an election, so that a topic is not left out because its leader is changing. */
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(10);

    @Option(
            names = "--exclude",
            split = ",",
            paramLabel = "NAME",
            description = "Leave out these topics; * matches any characters.")
    List<String> excluded = new ArrayList<>();

    @Option(
            names = "--skip-unavailable",
            description = "Leave out topics with a partition that has no leader, instead of failing.")
    boolean skipUnavailable;

    @Option(
            names = "--reset-age",
            description = "Reset gq_backup_age_seconds even if --exclude leaves out topics."
                    + " Skipping an unavailable topic never resets it.")
    boolean resetAge;

    void check() {
        if (resetAge && excluded.isEmpty()) {
            throw new UsageException("--reset-age needs --exclude.");
        }
    }

    /**
     * @param failingFor how long ago the first attempt started
     * @param limit when the command gives up
     */
    RestorePoint capture(Backups backups, Duration failingFor, Duration limit) {
        boolean waited = failingFor.compareTo(ELECTION_WAIT) >= 0 || failingFor.compareTo(limit.dividedBy(4)) >= 0;
        return backups.capture(excluded, skipUnavailable && waited);
    }

    /** Whether the point protects everything that the operator expects a backup to. */
    boolean resetsAge(Manifest manifest) {
        return manifest.omitted().stream().allMatch(topic -> resetAge && !topic.unavailable());
    }

    /** Returns the patterns that left out nothing. */
    List<String> unmatched(Manifest manifest) {
        return new NameGlobs(excluded)
                .unmatched(
                        manifest.omitted().stream().map(Manifest.Omitted::name).toList());
    }
}
