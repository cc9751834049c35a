package io.gq.bench.compare;

import io.gq.bench.load.Driver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three {@link FloorNode}s. */
final class FloorCluster implements Cluster {

    private final Path directory;
    private final List<Integer> ports;
    private final ServerProcesses processes = new ServerProcesses("the floor");

    FloorCluster(Path directory, List<Integer> ports) {
        this.directory = directory;
        this.ports = List.copyOf(ports);
    }

    @Override
    public String name() {
        return "floor";
    }

    @Override
    public String durability() {
        return "fsynced by a majority, by a minimal program without partitions, elections or recovery";
    }

    @Override
    public void start() {
        Commands.checkFree(ports);
        try {
            Files.createDirectories(directory.resolve("data"));
        } catch (IOException e) {
            throw new CompareFailure(directory + ": " + e.getMessage(), e);
        }
        for (int port : ports) {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx256m",
                    "-cp",
                    System.getProperty("java.class.path"),
                    FloorNode.class.getName(),
                    file(port).toString(),
                    String.valueOf(port)));
            ports.stream().filter(peer -> peer != port).map(String::valueOf).forEach(command::add);
            processes.start(new ProcessBuilder(command), log(port));
        }
        processes.await(() -> ports.stream().allMatch(this::isReady));
    }

    private boolean isReady(int port) {
        return Commands.lastLines(log(port)).contains(FloorNode.READY);
    }

    private Path log(int port) {
        return directory.resolve("logs/" + port + ".log");
    }

    Path file(int port) {
        return directory.resolve("data/" + port);
    }

    @Override
    public List<Long> pids() {
        return processes.handles().stream().map(ProcessHandle::pid).toList();
    }

    @Override
    public Driver connect() {
        return new FloorDriver(ports);
    }

    @Override
    public void stop() {
        processes.kill();
        Commands.deleteTree(directory.resolve("data"));
    }
}
