package io.gq.broker.node;

import io.gq.broker.audit.AuditFile;
import io.gq.broker.audit.AuditLog;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.data.LocalDisk;
import io.gq.broker.data.NodeDisk;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.tls.Certificates;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.io.NativeDirectory;
import io.gq.core.time.Scheduler;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the parts of a node take from outside: its settings, clocks, randomness, threads, disk and network, and its metrics.
 *
 * @param config the settings at startup; read those that can change from {@code live}
 * @param nanoClock monotonic, nanoseconds
 * @param startedNs when this node did, by it
 */
public record BrokerRuntime(
        BrokerConfig config,
        LiveConfig live,
        InstantSource clock,
        LongSupplier nanoClock,
        long startedNs,
        SecureRandom random,
        Supplier<UUID> ids,
        NodeThreads threads,
        NodeDisk disk,
        NodeNetwork network,
        Scheduler scheduler,
        BrokerMetrics metrics,
        Certificates certificates,
        AuditLog audit) {

    /** The real ones. */
    public static BrokerRuntime create(BrokerConfig config) {
        selectNativeDirectory(config.dataDir());
        int processors = Runtime.getRuntime().availableProcessors();
        RuntimeThreads threads = new RuntimeThreads(
                processors,
                config.server().eventLoopsFor(processors),
                config.server().executorThreads(),
                config.storage().flusherThreads());
        LiveConfig live = new LiveConfig(config);
        Certificates certificates = new Certificates(live, InstantSource.system());
        return new BrokerRuntime(
                config,
                live,
                InstantSource.system(),
                System::nanoTime,
                System.nanoTime(),
                new SecureRandom(),
                UUID::randomUUID,
                threads,
                new LocalDisk(),
                new TcpNetwork(config, certificates, threads),
                threads.scheduler(),
                BrokerMetrics.create(config),
                certificates,
                new AuditLog(config.nodeId(), auditFile(config), InstantSource.system(), threads.audit()));
    }

    /** Fails now, because a codec that is loaded later would fail on stored records. */
    private static void selectNativeDirectory(Path dataDir) {
        NativeDirectory.select(Stream.concat(
                        Stream.ofNullable(System.getenv("ROCKSDB_SHAREDLIB_DIR"))
                                .map(Path::of),
                        Stream.of(dataDir))
                .toList());
        NativeDirectory.problem().ifPresent(problem -> {
            throw new BrokerException(ErrorCode.INVALID_CONFIG, problem);
        });
    }

    public static AuditFile auditFile(BrokerConfig config) {
        return new AuditFile(
                config.logDir().orElse(config.dataDir()).resolve("audit.log"),
                config.logging().fileBytesMax().bytes(),
                config.logging().filesMax());
    }

    /** The same, but for what time it is and when something is due. */
    public BrokerRuntime withTime(InstantSource clock, LongSupplier nanoClock, Scheduler scheduler) {
        return new BrokerRuntime(
                config,
                live,
                clock,
                nanoClock,
                nanoClock.getAsLong(),
                random,
                ids,
                threads,
                disk,
                network,
                scheduler,
                metrics,
                certificates,
                audit);
    }

    public NodeId node() {
        return config.nodeId();
    }
}
