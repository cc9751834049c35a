package io.gq.cli.restore;

import io.gq.cli.store.StoreOptions;
import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.CommonOptions;
import io.gq.cli.support.Terminal;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that works on a backup alone. Of the common options, it uses only the output format. */
abstract class StoreCommand implements ClusterCommand, Callable<Integer> {

    @Option(names = "--from", required = true, paramLabel = "DIR|s3://BUCKET/PREFIX", description = "The backup.")
    String location = "";

    @Mixin
    StoreOptions storeOptions = new StoreOptions();

    final Terminal terminal;
    CommonOptions common = new CommonOptions();

    StoreCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public final Duration timeoutDefault() {
        return Duration.ofSeconds(10);
    }

    @Override
    public final void use(CommonOptions options) {
        common = options;
    }

    @Override
    public final Integer call() throws IOException {
        try (ObjectStore store = storeOptions.open(location)) {
            return run(store);
        }
    }

    /** Returns the exit code. */
    abstract int run(ObjectStore store) throws IOException;
}
