package io.gq.broker.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.data.DiskGuard;
import io.gq.broker.host.HostedPartitions;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.InspectBrokerResponse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/** Collects the facts about this broker's machine that {@code gq-admin doctor} evaluates. Thread-safe. */
public record SelfInspection(
        LiveConfig config,
        InstantSource clock,
        DiskGuard disk,
        HostedPartitions hosted,
        IntSupplier distrusted,
        IntSupplier cpuWaitPercent,
        ListenerProbe probe,
        Executor executor) {

    public CompletableFuture<InspectBrokerResponse> inspect() {
        long receivedMs = clock.millis();
        return probe.unreachable()
                .thenApplyAsync(
                        unreachable -> local().addAllUnreachable(unreachable)
                                .setReceivedMs(receivedMs)
                                .setRespondedMs(clock.millis())
                                .build(),
                        executor);
    }

    private InspectBrokerResponse.Builder local() {
        BrokerConfig current = config.current();
        long quotaBytes = current.storage().storedBytesMax().bytes();
        long volumeBytes = current.dataDir().toFile().getTotalSpace();
        InspectBrokerResponse.Builder report = InspectBrokerResponse.newBuilder()
                .setNodeId(current.nodeId().value())
                .setDiskState(disk.state().name())
                .setDiskFreeBytes(disk.freeBytes())
                .setDiskTotalBytes(quotaBytes == 0 ? volumeBytes : Math.min(quotaBytes, volumeBytes))
                .setDiskReserveBytes(current.storage().diskReserveBytes().bytes())
                .setFileSystem(fileSystem(current.dataDir()))
                .setReplicasRebuilding((int) hosted.all().stream()
                        .filter(replica -> !replica.serving())
                        .count())
                .setReplicasDistrusted(distrusted.getAsInt())
                .setCpuWaitPercent(cpuWaitPercent.getAsInt())
                .addAllCorruptReplicas(hosted.corrupt().stream()
                        .map(TopicPartition::toString)
                        .sorted()
                        .toList());
        SortedMap<String, String> failures = new TreeMap<>();
        hosted.all().forEach(replica -> failures.put(replica.name().toString(), replica.storeFailure()));
        failures.values().removeIf(String::isEmpty);
        if (!failures.isEmpty()) {
            report.addAllTieringFailed(failures.keySet()).setTieringFailure(failures.get(failures.firstKey()));
        }
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            report.setFilesOpen(system.getOpenFileDescriptorCount()).setFilesMax(system.getMaxFileDescriptorCount());
        }
        return report;
    }

    private static String fileSystem(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException e) {
            return ""; // a bare chroot has no mount table
        }
    }
}
