package io.gq.bench.compare;

/** Stops servers when it is closed, or when the JVM is interrupted before that. */
final class StopGuard implements AutoCloseable {

    private final Servers servers;
    private final Thread onInterrupt;

    StopGuard(Servers servers) {
        this.servers = servers;
        this.onInterrupt = new Thread(servers::stop, "compare-interrupt");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
    }

    @Override
    public void close() {
        servers.stop();
        Runtime.getRuntime().removeShutdownHook(onInterrupt);
    }
}
