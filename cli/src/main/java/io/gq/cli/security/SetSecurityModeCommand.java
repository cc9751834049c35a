package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.SecurityMode;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin set-security-mode}. */
@Command(
        name = "set-security-mode",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Switch between open, observe and enforced.",
            "Only a superuser may do this. Use observe first on a live cluster: it serves every call, and writes those that enforced would reject to the audit log."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin set-security-mode observe", "gq-admin set-security-mode enforced"})
public final class SetSecurityModeCommand extends SecurityCommand {

    @Parameters(paramLabel = "open|observe|enforced", description = "The new mode.")
    SecurityMode mode = SecurityMode.ENFORCED;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public SetSecurityModeCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        if (dryRun.requested()) {
            rehearse(dry -> dry.setMode(mode));
            return planned(new Change(
                    "change the security mode from " + security.status().mode().label() + " to " + mode.label()));
        }
        confirmation.require(
                terminal,
                mode == SecurityMode.ENFORCED
                        ? "Reject all clients that have no login or no permission?"
                        : "Let any client that can connect read, write and delete all data?");
        security.setMode(mode);
        done(Map.of("mode", mode.label()), "The security mode is now " + mode.label() + ".");
        return ExitCodes.OK;
    }
}
