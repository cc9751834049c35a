package io.gq.raft.wal;

import io.gq.core.GroupId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an earlier process has left in the write-ahead log. Most groups keep their records there until the file is retired. The others are
 * replayed immediately.
 *
 * @param replayed the groups whose files are complete
 * @param unrestored the groups whose files may lack logged records, and that no open member can repair. Others are added as they fail
 */
record WalRecovery(
        List<WalPart> parts,
        boolean corrupt,
        Map<GroupId, LoggedGroup> waiting,
        Set<GroupId> replayed,
        Set<GroupId> unrestored) {

    private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);

    /** Each start adds a file, even if the process dies again before it has retired any. */
    private static final int KEPT_FILES_MAX = 8;

    /** Returns how many files these would fill. */
    static int fullFiles(List<WalPart> parts, long fileBytes) {
        long bytes = parts.stream().mapToLong(part -> part.file.endPosition()).sum();
        return (int) Math.min(parts.size(), (bytes + fileBytes - 1) / fileBytes);
    }

    static WalRecovery run(WriteAheadLog.Setup setup, WalEvidence evidence) throws IOException {
        List<WalPart> parts = new ArrayList<>();
        Map<GroupId, WalReplay> groups = new HashMap<>();
        Set<GroupId> unsynced = new HashSet<>();
        List<String> damage = evidence.read((file, content) -> {
            WalPart part = new WalPart(file);
            parts.add(part);
            for (WalRecord record : content.records()) {
                groups.computeIfAbsent(record.group(), group -> new WalReplay(setup, group))
                        .add(record);
                part.members.put(record.group(), WriteAheadLog.Member.SYNCED);
            }
            content.records().stream().skip(content.synced()).forEach(record -> unsynced.add(record.group()));
        });
        damage.forEach(what ->
                LOG.error("the write-ahead log is damaged, so no replica in it is trusted damage=\"{}\"", what));

        // This process needs room for a file of its own.
        boolean keeps = damage.isEmpty()
                && parts.size() <= KEPT_FILES_MAX
                && fullFiles(parts, setup.fileBytes()) < WriteAheadLog.FILES_MAX;
        Map<GroupId, LoggedGroup> waiting = new ConcurrentHashMap<>();
        Set<GroupId> replayed = ConcurrentHashMap.newKeySet();
        Set<GroupId> failed = ConcurrentHashMap.newKeySet();
        Parallel.forEach(groups.keySet(), setup.background(), group -> {
            WalReplay records = groups.get(group);
            try {
                if (keeps
                        && !unsynced.contains(group)
                        && !records.rolls()
                        && setup.creations().deferReplay(group, records.registration())) {
                    LoggedGroup logged = new LoggedGroup(records);
                    waiting.put(group, logged);
                    parts.forEach(part -> part.members.replace(group, logged));
                } else {
                    records.apply();
                    replayed.add(group);
                }
            } catch (IOException e) {
                LOG.warn("cannot replay the write-ahead log into a group's files group={}", group, e);
                failed.add(group);
            }
        });
        if (!parts.isEmpty()) {
            LOG.info(
                    "write-ahead log read files={} groups={} replayed={}",
                    parts.size(),
                    groups.size(),
                    replayed.size());
        }
        return new WalRecovery(parts, !damage.isEmpty(), waiting, replayed, failed);
    }
}
