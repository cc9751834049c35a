package io.gq.raft.wal;

import io.gq.core.GroupId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A file of the write-ahead log, and the groups that have unreleased records in it. */
final class WalPart {
    final WalFile file;
    final Map<GroupId, WriteAheadLog.Member> members = new ConcurrentHashMap<>();

    WalPart(WalFile file) {
        this.file = file;
    }
}
