package io.gq.cli.support;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import java.time.Duration;
import java.util.function.Consumer;

/** A command about topics or brokers. */
public abstract class AdminCommand extends ClientCommand {

    protected AdminCommand(Terminal terminal) {
        super(terminal);
    }

    /** @param timeout of a call, where the user names none */
    protected AdminCommand(Terminal terminal, Duration timeout) {
        super(terminal, timeout);
    }

    @Override
    protected final int run(GqClient client, Duration limit) {
        try (Admin admin = client.admin().within(limit)) {
            return run(admin);
        }
    }

    /** As {@link #validate}, for a change through {@link Admin}. */
    protected void validateAdmin(Consumer<Admin> change) {
        validate(dry -> change.accept(dry.admin().within(common.timeout(timeoutDefault()))));
    }

    /** Answers the exit code. */
    protected abstract int run(Admin admin);
}
