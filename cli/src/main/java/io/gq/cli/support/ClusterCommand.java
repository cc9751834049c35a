package io.gq.cli.support;

import java.time.Duration;

/** A command that talks to a cluster, or the root of several that do. */
public interface ClusterCommand {

    /** How long it waits for the cluster where the user says nothing. */
    Duration timeoutDefault();

    /** Told before it runs: options stand before the name of the command or after it, and are the same ones. */
    void use(CommonOptions options);
}
