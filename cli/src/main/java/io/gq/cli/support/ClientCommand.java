package io.gq.cli.support;

import io.gq.client.GqClient;
import io.gq.client.admin.Pins;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What commands that ask a cluster have in common: a connection, a timeout, an answer as table or JSON. */
public abstract class ClientCommand implements ClusterCommand, Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    protected final Terminal terminal;
    private final Duration timeout;

    protected CommonOptions common = new CommonOptions();
    private @Nullable BrokerCheck check;
    private @Nullable Pins pins;

    protected ClientCommand(Terminal terminal) {
        this(terminal, TIMEOUT);
    }

    /** @param timeout of a call, where the user names none */
    protected ClientCommand(Terminal terminal, Duration timeout) {
        this.terminal = terminal;
        this.timeout = timeout;
    }

    @Override
    public final Duration timeoutDefault() {
        return timeout;
    }

    @Override
    public final void use(CommonOptions options) {
        common = options;
    }

    @Override
    public final Integer call() {
        Duration limit = common.timeout(timeout);
        try (GqClient client = common.connect();
                LateNotice silence = common.explainSilence(client::unreachable, limit, terminal)) {
            check = new BrokerCheck(client, limit, terminal);
            pins = client.pins().within(limit);
            return run(client, limit);
        }
    }

    /**
     * Answers the exit code.
     *
     * @param limit of each call
     */
    protected abstract int run(GqClient client, Duration limit);

    /** Prints the JSON or the text, as the user wants it. */
    protected void reply(Object json, String text) {
        if (common.json()) {
            Reply.json(terminal, json);
        } else {
            Reply.text(terminal, text);
        }
    }

    /** In a dry run, fails as the change would. The change must use the client that it is given. */
    protected void validate(Consumer<GqClient> change) {
        Objects.requireNonNull(check).of(change);
    }

    /** A command pins an object before it reads what its confirmation shows, so that the change reaches no successor. */
    protected Pins pins() {
        return Objects.requireNonNull(pins);
    }

    /** Reports a dry run that found no obstacle, and returns its exit code. */
    protected int planned(Change change) {
        return common.planned(terminal, change);
    }

    /** Something was done: JSON to stdout, else a message to stderr. */
    protected void done(Map<String, Object> json, String message) {
        if (common.json()) {
            Reply.json(terminal, json);
        } else {
            terminal.say(message);
        }
    }
}
