package io.gq.it.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Copies the logs of a failed test's brokers to {@code target/failed}, where no later cluster overwrites them, and prints their last warnings and
 * errors. JUnit registers it for every test of a module that enables the autodetection of extensions.
 */
public final class FailureLogs implements AfterEachCallback, AfterAllCallback {

    private static final int LINES_SHOWN = 20;
    private static final Pattern RELEVANT = Pattern.compile(" (WARN|ERROR) ");

    /** The clusters that are open, or were closed during the current test. */
    private static final Set<ClusterFixture> CLUSTERS = ConcurrentHashMap.newKeySet();

    static void watch(ClusterFixture cluster) {
        CLUSTERS.add(cluster);
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        finish(context, context.getRequiredTestMethod().getName());
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        finish(context, "setup");
    }

    private static void finish(ExtensionContext context, String step) throws IOException {
        if (context.getExecutionException().isPresent()) {
            Path folder =
                    Path.of("target", "failed", context.getRequiredTestClass().getSimpleName() + "." + step);
            for (ClusterFixture cluster : CLUSTERS) {
                keep(cluster, CLUSTERS.size() == 1 ? "" : cluster.name() + "-", folder);
            }
        }
        CLUSTERS.removeIf(ClusterFixture::isClosed);
    }

    private static void keep(ClusterFixture cluster, String prefix, Path folder) throws IOException {
        for (FixtureBroker broker : cluster.brokers()) {
            if (Files.exists(broker.outputFile())) {
                Path copy = Files.createDirectories(folder).resolve(prefix + "node-" + broker.node() + ".log");
                Files.copy(broker.outputFile(), copy, StandardCopyOption.REPLACE_EXISTING);
                List<String> lines = broker.outputOfTest()
                        .lines()
                        .filter(RELEVANT.asPredicate())
                        .toList();
                System.out.println("--- " + copy.toAbsolutePath());
                lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size())
                        .forEach(System.out::println);
            }
        }
    }
}
