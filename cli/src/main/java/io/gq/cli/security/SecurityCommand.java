package io.gq.cli.security;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.admin.Security;
import java.time.Duration;
import java.util.function.Consumer;

/** A command that calls the security API. */
abstract class SecurityCommand extends ClientCommand {

    private Duration limit = Duration.ZERO;

    SecurityCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected final int run(GqClient client, Duration limit) {
        this.limit = limit;
        return run(client.security().within(limit));
    }

    /** In a dry run, fails as the change would. The change must use the API that it is given. */
    final void rehearse(Consumer<Security> change) {
        validate(dry -> change.accept(dry.security().within(limit)));
    }

    /** Returns the exit code. */
    abstract int run(Security security);
}
