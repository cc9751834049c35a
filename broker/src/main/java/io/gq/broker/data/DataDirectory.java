package io.gq.broker.data;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.io.NativeDirectory;
import io.gq.core.io.StorageFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory a node stores everything in. It belongs to one node of one cluster, and to one process at a time.
 *
 * <pre>
 *   (absent or empty) --open--> formatted: node id and incarnation --found--> founded: cluster id too, for ever
 * </pre>
 *
 * <p>Safe for use by many threads.
 */
public final class DataDirectory implements Closeable {

    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);

    private static final Set<String> NOBODYS =
            Set.of(DirectoryLock.NAME, MetaFile.NAME + ".tmp", "lost+found", NativeDirectory.NAME);

    private final Path path;
    private final NodeDisk disk;
    private final NodeDisk.Lock lock;
    private final AddressCache addresses;
    private MetaFile meta;

    private DataDirectory(NodeDisk disk, Path path, NodeDisk.Lock lock, MetaFile meta) {
        this.disk = disk;
        this.path = path;
        this.lock = lock;
        this.meta = meta;
        this.addresses = new AddressCache(disk.files(), path.resolve("gq.addresses"));
    }

    /**
     * Opens the directory; an absent or empty one is formatted for the node, with a new incarnation.
     *
     * @throws BrokerException DATA_DIR_IN_USE where another process has it; DATA_DIR_MISMATCH where it belongs to another node or
     *     holds files that are not gq's; STORAGE_ERROR where it cannot be written or its own files are damaged
     */
    public static DataDirectory open(NodeDisk disk, Path directory, NodeId node, RandomGenerator random) {
        Path path = directory.toAbsolutePath().normalize();
        StorageFiles files = disk.files();
        NodeDisk.Lock lock = null;
        try {
            disk.createPrivate(path);
            if (!formatted(files, path)) {
                refuseStrangers(files, path); // before the lock, which would be a file of ours among theirs
            }
            lock = disk.lock(path);
            return new DataDirectory(disk, path, lock, meta(files, path, node, random));
        } catch (IOException e) {
            closeQuietly(lock);
            String remedy = e instanceof AccessDeniedException
                    ? ". Give this user access, or choose another directory (with gq dev: --dir or --ephemeral)."
                    : "";
            throw new BrokerException(
                    ErrorCode.STORAGE_ERROR, "cannot write to data_dir " + path + ": " + e + remedy, e);
        } catch (RuntimeException e) {
            closeQuietly(lock);
            throw e;
        }
    }

    /** Whether some node stores, or has stored, its data there. */
    public static boolean formatted(StorageFiles files, Path directory) {
        return files.exists(directory.resolve(MetaFile.NAME));
    }

    public StorageFiles files() {
        return disk.files();
    }

    public Path path() {
        return path;
    }

    /** The member this storage is, in every Raft group. */
    public synchronized PeerId peer() {
        return meta.peer();
    }

    /** Empty as long as the directory belongs to no cluster. */
    public synchronized Optional<String> clusterId() {
        return meta.clusterId();
    }

    /** The controller voters the cluster was founded with, as far as they were known when the node joined it. */
    public synchronized List<PeerId> founders() {
        return meta.founders();
    }

    /** No gq that knows less opens the directory; at least the cluster's level. */
    public synchronized int featureLevel() {
        return meta.featureLevel();
    }

    /** Where other nodes were last seen. */
    public AddressCache addresses() {
        return addresses;
    }

    /**
     * Makes the directory part of a cluster; durable when it returns. Doing it again for the same cluster changes nothing.
     *
     * @param featureLevel the cluster's
     * @throws BrokerException CLUSTER_MISMATCH where it belongs to another cluster, UNSUPPORTED_VERSION where this version does not know
     *     the level
     */
    public synchronized void found(String clusterId, List<PeerId> founders, int featureLevel) {
        if (meta.clusterId().isPresent()) {
            checkCluster(clusterId);
            return;
        }
        checkKnown(featureLevel);
        write(new MetaFile(meta.peer(), Optional.of(clusterId), founders, Math.max(featureLevel, meta.featureLevel())));
        log.info("joined cluster={} peer={} founders={}", clusterId, meta.peer(), founders);
    }

    /**
     * From now on forms of this level may lie in the directory; durable when it returns. It never goes back.
     *
     * @throws BrokerException UNSUPPORTED_VERSION where this version does not know the level
     */
    public synchronized void raiseFeatureLevel(int level) {
        checkKnown(level);
        if (level > meta.featureLevel()) {
            write(new MetaFile(meta.peer(), meta.clusterId(), meta.founders(), level));
            log.info("data directory upgraded, older versions of gq can no longer open it featureLevel={}", level);
        }
    }

    private static void checkKnown(int clusterLevel) {
        if (clusterLevel > Feature.LEVEL_KNOWN) {
            throw new UnsupportedVersionException("feature level of the cluster: " + clusterLevel);
        }
    }

    private void write(MetaFile next) {
        try {
            next.write(files(), path.resolve(MetaFile.NAME));
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "cannot write to data_dir " + path + ": " + e, e);
        }
        meta = next;
    }

    /** @throws BrokerException CLUSTER_MISMATCH where the directory belongs to another cluster */
    public synchronized void checkCluster(String clusterId) {
        meta.clusterId().filter(own -> !own.equals(clusterId)).ifPresent(own -> {
            throw new BrokerException(
                    ErrorCode.CLUSTER_MISMATCH,
                    "data_dir " + path + " belongs to cluster " + own + ", but the other controllers belong to cluster "
                            + clusterId);
        });
    }

    /**
     * From the next start on the directory is a new storage: what it was before has to leave every group, and what it holds counts for
     * nothing. Durable when it returns.
     */
    public synchronized void renew(RandomGenerator random) {
        MetaFile renewed = new MetaFile(
                newPeer(meta.peer().node(), random), meta.clusterId(), meta.founders(), meta.featureLevel());
        try {
            renewed.write(files(), path.resolve(MetaFile.NAME));
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "cannot write to data_dir " + path + ": " + e, e);
        }
        log.warn("data directory was given a new identity dir={} peer={} before={}", path, renewed.peer(), meta.peer());
    }

    /** Makes all files below these places of the directory durable, when nothing writes to them any more. */
    public void sync(Collection<Path> places) throws IOException {
        for (Path place : places) {
            disk.syncTree(path.resolve(place));
        }
    }

    /** Gives the directory free for another process. */
    @Override
    public void close() {
        lock.close();
    }

    private static MetaFile meta(StorageFiles files, Path path, NodeId node, RandomGenerator random)
            throws IOException {
        Path file = path.resolve(MetaFile.NAME);
        if (formatted(files, path)) {
            MetaFile meta = MetaFile.read(files, file);
            if (!meta.peer().node().equals(node)) {
                throw new BrokerException(
                        ErrorCode.DATA_DIR_MISMATCH,
                        "data_dir " + path + " belongs to node " + meta.peer().node() + ", but node_id is " + node);
            }
            return meta;
        }
        refuseStrangers(files, path);
        MetaFile meta = new MetaFile(newPeer(node, random), Optional.empty(), List.of(), Feature.LEVEL_FIRST);
        meta.write(files, file);
        files.syncDirectory(path.getParent() == null ? path : path.getParent());
        log.info("formatted dir={} peer={}", path, meta.peer());
        return meta;
    }

    private static void refuseStrangers(StorageFiles files, Path path) throws IOException {
        Optional<Path> stranger = files.list(path).stream()
                .filter(name -> !NOBODYS.contains(name.toString()))
                .findFirst();
        if (stranger.isPresent() && !formatted(files, path)) { // not by another broker in this very moment
            throw new BrokerException(
                    ErrorCode.DATA_DIR_MISMATCH,
                    "data_dir " + path + " contains " + stranger.get() + " but no " + MetaFile.NAME
                            + "; use an empty directory or an existing gq data directory");
        }
    }

    private static PeerId newPeer(NodeId node, RandomGenerator random) {
        return new PeerId(node, String.format(Locale.ROOT, "%016x", random.nextLong()));
    }

    private static void closeQuietly(NodeDisk.@Nullable Lock lock) {
        if (lock != null) {
            lock.close();
        }
    }
}
