package io.gq.cli.doctor;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.admin.SecurityStatus;
import io.gq.core.doctor.DoctorReport;
import io.gq.core.doctor.Survey;
import io.gq.core.security.SecurityAdminService;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq-admin doctor}. */
@Command(
        name = "doctor",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Check the cluster and explain how to fix each problem.",
            "Checks addresses, quorum, replicas, racks, disks, tiered storage, workers for jobs, clocks, CPU, file limits, versions, settings and security."
                    + " It changes nothing, and also works without a quorum. Exits with 10 if it finds an error."
        })
@CommandHelp(
        subject = Subject.RECOVERY,
        examples = {"gq-admin doctor", "gq-admin doctor --strict -o json"})
public final class DoctorCommand extends ClientCommand {

    @Option(names = "--strict", description = "Also exit with 10 for warnings and skipped checks.")
    boolean strict;

    public DoctorCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Survey brokers = ClientSurvey.collect(client.admin().within(limit), common.bootstrapAddresses());
        Survey survey = brokers.withUnmatchedJobs(
                brokers.hasAllLeaders()
                        ? ClientSurvey.unmatchedJobs(client.queues().within(limit))
                        : Optional.empty());
        DoctorOutput output = new DoctorOutput(DoctorReport.of(survey, () -> {
            SecurityStatus status = client.security().within(limit).status();
            return new SecurityAdminService.Status(status.mode(), status.configuredMode(), status.exposedListeners());
        }));
        reply(output.json(), output.text());
        return output.exitCode(strict);
    }
}
