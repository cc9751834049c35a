package io.gq.cli.definitions;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DataOutput;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Reply;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.core.definitions.Definitions;
import io.gq.core.definitions.DocumentWriter;
import io.gq.core.definitions.Export;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gq-admin export}. */
@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Print the cluster's definitions as YAML.",
            "They are its topics, queues, exchanges, bindings, routes, named schedules and ACLs, in the format that gq-admin apply reads. Records, offsets and users are not included."
        })
@CommandHelp(
        subject = Subject.BACKUP,
        examples = {"gq-admin export > definitions.yaml", "gq-admin export --partial -o json"})
public final class ExportCommand extends ClientCommand {

    @Option(
            names = "--partial",
            description =
                    "Export what you may see, even if ACLs may hide other definitions from you. Such a file cannot be"
                            + " used with apply --prune.")
    boolean partial;

    public ExportCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        try (SdkAccess cluster = new SdkAccess(client, limit)) {
            Definitions definitions = Export.of(cluster, partial, "--partial").join();
            Map<String, Object> document = DocumentWriter.write(definitions);
            if (common.json()) {
                Reply.json(terminal, document);
            } else {
                DataOutput out = new DataOutput(terminal.out());
                out.text(YamlOutput.text(document));
                out.flush();
            }
            definitions.warnings().forEach(warning -> common.remark(terminal, "warning: " + warning));
            return ExitCodes.OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
