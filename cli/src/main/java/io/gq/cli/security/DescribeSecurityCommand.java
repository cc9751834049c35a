package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.client.admin.SecurityStatus;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code gq-admin describe-security}. */
@Command(
        name = "describe-security",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Show the security mode and who you are logged in as."})
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin describe-security"})
public final class DescribeSecurityCommand extends SecurityCommand {

    public DescribeSecurityCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        SecurityStatus status = security.status();
        reply(
                Map.of("mode", status.mode().label(), "principal", status.principal()),
                "Mode:      " + status.mode().label() + "\nPrincipal: " + status.principal() + "\n");
        return ExitCodes.OK;
    }
}
