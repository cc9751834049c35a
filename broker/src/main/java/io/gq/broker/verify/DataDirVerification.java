package io.gq.broker.verify;

import io.gq.broker.data.StoppedDirectory;
import io.gq.broker.host.ControllerHost;
import io.gq.controller.ControllerStateMachine;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.TopicPartition;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogTail;
import io.gq.core.store.StateStore;
import io.gq.partition.machine.PartitionExamination;
import io.gq.partition.machine.StoredPartition;
import io.gq.raft.RaftConfig;
import io.gq.raft.StoredGroups;
import io.gq.store.RocksStateStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads everything in a data directory that has a checksum: what the directory says of itself, the small tables, the controller's log
 * and checkpoint, and of each partition the Raft log, the indexes and every record. Changes nothing. One thread.
 */
public final class DataDirVerification {

    private final StoppedDirectory directory;
    private final StorageFiles files;
    private final Consumer<Finding> report;
    private int level = Feature.LEVEL_FIRST;
    private int findings;
    private int damaged;
    private int setAside;
    private boolean metadataAwaitsReplay;

    /** @param report told of each part when it was read */
    public DataDirVerification(StoppedDirectory directory, StorageFiles files, Consumer<Finding> report) {
        this.directory = directory;
        this.files = new ReadOnlyFiles(files);
        this.report = report;
    }

    /** @return whether all is as it was written */
    public boolean run() {
        Optional<String> clusterId = meta();
        ClusterImage image = clusterId.map(this::controller).orElse(ClusterImage.EMPTY);
        try (RocksStateStore tables = tables()) {
            partitions("raft", image, tables);
            partitions("raft_replicated", image, tables);
        }
        return damaged == 0;
    }

    /** Parts read. */
    public int parts() {
        return findings;
    }

    /** Damaged replicas that brokers set aside in this directory; they are nobody's any more. */
    public int setAside() {
        return setAside;
    }

    private void found(String part, Object place, String summary, List<String> damage) {
        findings++;
        damaged += damage.isEmpty() ? 0 : 1;
        report.accept(new Finding(part, place.toString(), summary, damage));
    }

    private Optional<String> meta() {
        Path file = directory.path().resolve("gq.meta");
        try {
            Optional<String> clusterId = directory.clusterId();
            level = directory.featureLevel();
            found(
                    "meta",
                    file,
                    clusterId.map(id -> "cluster " + id).orElse("not in a cluster yet"),
                    directory.damagedRecords());
            return clusterId;
        } catch (BrokerException e) {
            found("meta", file, "", List.of(String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    private @Nullable RocksStateStore tables() {
        Path state = directory.path().resolve("state");
        if (!files.exists(state)) {
            return null;
        }
        try {
            RocksStateStore tables = RocksStateStore.openVerified(state);
            found("tables", state, "whole", List.of());
            return tables;
        } catch (BrokerException e) {
            found("tables", state, "", List.of(String.valueOf(e.getMessage())));
            return null;
        }
    }

    /** @return what the controller's replica here knows of the cluster, which gives groups their names */
    private ClusterImage controller(String clusterId) {
        GroupId group = ControllerHost.groupOf(clusterId);
        StoredGroups groups =
                new StoredGroups(files, directory.path().resolve("controller/raft"), level, RaftConfig.controller());
        Path machine = directory.path().resolve("controller/machine");
        ControllerStateMachine controller = new ControllerStateMachine(group, machine, files, published -> {});
        try {
            setAside += groups.setAside();
            writeAheadLog(groups, directory.path().resolve("controller/raft"));
            metadataAwaitsReplay = hasLoggedRecords(groups);
            if (!groups.all().contains(group)) {
                found("controller", group, "no replica here", List.of());
                return ClusterImage.EMPTY;
            }
            groups.state(group);
            LogTail tail = groups.log(group);
            groups.checkEnd(group, tail, controller.open(tail));
            for (Entry entry : tail.commands()) {
                controller.apply(entry); // committed or not: only for the names of new topics
            }
            String summary = "log [" + tail.startIndex() + "," + tail.endIndex() + ")";
            found("controller", group, summary, List.of());
            return controller.image();
        } catch (DamagedReplicaException | IOException | RuntimeException e) {
            found("controller", group, "", List.of(String.valueOf(e.getMessage())));
            return ClusterImage.EMPTY;
        }
    }

    private static boolean hasLoggedRecords(StoredGroups groups) {
        try {
            return groups.walRecords() > 0;
        } catch (DamagedReplicaException | IOException e) {
            return true; // the damage has been reported
        }
    }

    private void partitions(String server, ClusterImage image, @Nullable StateStore tables) {
        StoredGroups groups = new StoredGroups(files, directory.path().resolve(server), level, RaftConfig.partitions());
        setAside += groups.setAside();
        List<GroupId> all;
        try {
            all = groups.all();
        } catch (IOException e) {
            found(server, directory.path().resolve(server), "", List.of(String.valueOf(e.getMessage())));
            return;
        }
        Set<GroupId> onlyLogged = writeAheadLog(groups, directory.path().resolve(server));
        for (GroupId group : all) {
            if (!onlyLogged.contains(group)) {
                partition(groups, group, name(image, group), tables);
            }
        }
        onlyLogged.stream()
                .sorted(Comparator.comparing(group -> name(image, group)))
                .forEach(group ->
                        found(name(image, group), group, "new, checked only in the write-ahead log", List.of()));
    }

    /** Returns the new groups that only a replay completes. */
    private Set<GroupId> writeAheadLog(StoredGroups groups, Path place) {
        try {
            int records = groups.walRecords();
            if (records > 0) {
                found("wal", place, records + " records, which the next start replays", List.of());
            }
            return groups.unregistered();
        } catch (DamagedReplicaException | IOException e) {
            long onlyLogged = groups.unregisteredCount();
            String extent = onlyLogged == 0 ? "" : "; replicas that were stored only there: " + onlyLogged;
            found("wal", place, "", List.of(e.getMessage() + extent));
            return Set.of();
        }
    }

    /** The controller's write-ahead log is not replayed here, so after a crash the image can lack the newest topics. */
    private String name(ClusterImage image, GroupId group) {
        return image.group(group)
                .map(g -> new TopicPartition(g.topic().name(), g.partition().partition()).toString())
                .orElse(metadataAwaitsReplay ? "(name known after the next start)" : "(no topic known)");
    }

    private void partition(StoredGroups groups, GroupId group, String name, @Nullable StateStore tables) {
        List<String> damage = new ArrayList<>();
        String summary = "";
        try {
            String state = groups.state(group);
            if (state.equals("CREATING") || state.equals("DELETING")) {
                summary = state.equals("CREATING") ? "incomplete, will be created again" : "being deleted";
            } else {
                LogTail tail = groups.log(group);
                summary = "log [" + tail.startIndex() + "," + tail.endIndex() + ")";
                if (tables == null) {
                    damage.add("records not checked because the state store is unreadable");
                } else {
                    Path segments = directory.path().resolve("partitions").resolve(group.toString());
                    StoredPartition stored = new PartitionExamination(files, tables).verify(group, segments, tail);
                    damage.addAll(stored.damage());
                    groups.checkEnd(group, tail, stored.checkpoint());
                    summary += " offsets [" + stored.startOffset() + "," + stored.endOffset() + ") bytes "
                            + stored.bytes();
                }
                if (state.equals("DISTRUSTED")) {
                    summary += ", may have lost records and is waiting to rejoin";
                }
            }
        } catch (DamagedReplicaException | IOException | RuntimeException e) {
            damage.add(String.valueOf(e.getMessage()));
        }
        found(name, group, summary, damage);
    }
}
