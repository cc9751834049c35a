package io.gq.broker.host;

import io.gq.controller.ControllerStateMachine;
import io.gq.controller.image.ClusterImage;
import io.gq.core.GroupId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.PayloadExtent;
import io.gq.core.replication.StateMachine;
import io.gq.raft.PayloadExamination;
import io.gq.raft.StateMachineFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** The one controller group's machine and its checkpoint file. */
public record ControllerMachines(Path directory, StorageFiles files, Consumer<ClusterImage> publisher)
        implements StateMachineFactory, PayloadExamination {

    @Override
    public StateMachine create(GroupId group) {
        return new ControllerStateMachine(group, directory, files, publisher);
    }

    /** Its entries have no payload; what stands for the offset of a record is the version of the metadata. */
    @Override
    public PayloadExtent examine(GroupId group, LogTail tail) throws IOException, DamagedReplicaException {
        ControllerStateMachine machine = new ControllerStateMachine(group, directory, files, image -> {});
        LogPosition checkpoint = machine.open(tail);
        for (Entry entry : tail.commands()) {
            machine.apply(entry);
        }
        return new PayloadExtent(checkpoint, tail.endIndex(), 0, machine.image().version());
    }

    @Override
    public void delete(GroupId group) throws IOException {
        for (Path file : files.list(directory)) {
            files.delete(directory.resolve(file));
        }
        files.delete(directory);
    }

    @Override
    public void setAside(GroupId group, Path target) throws IOException {
        if (files.exists(directory)) {
            files.rename(directory, target.resolve("machine"));
        }
    }
}
