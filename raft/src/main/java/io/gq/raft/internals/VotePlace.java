package io.gq.raft.internals;

import io.gq.raft.disk.VoteFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where Ratis (3.3.0) keeps the file of a group's term and vote. Ours is put there past its visibility; where a later version has no such
 * place, Ratis goes on as it does.
 */
public final class VotePlace {

    private static final Logger LOG = LoggerFactory.getLogger(VotePlace.class);

    private VotePlace() {}

    /**
     * To be called before the group takes part in anything.
     *
     * @param failed told of every write that failed; must be quick
     */
    public static void install(RaftServer.Division division, Consumer<IOException> failed) {
        try {
            RaftStorage storage = division.getRaftStorage();
            Object place = RatisInternals.value(storage, "metaFile");
            @SuppressWarnings("unchecked")
            AtomicReference<RaftStorageMetadataFile> current =
                    (AtomicReference<RaftStorageMetadataFile>) RatisInternals.value(place, "ref");
            RaftStorageMetadataFile before = storage.getMetadataFile();
            Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(VoteFile.NAME);
            current.set(new VoteFile(file, before.getMetadata(), failed));
            try {
                storage.getMetadataFile();
            } catch (ClassCastException e) {
                current.set(before);
                throw e;
            }
        } catch (ReflectiveOperationException | IOException | RuntimeException e) {
            LOG.warn("cannot replace the term and vote storage of Ratis: a full disk may damage a replica", e);
        }
    }
}
