package io.gq.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Keeps the configurations that follow a repeated append in the log. Ratis replaces all of them from an append's first index on with those
 * in the append, even if it removes no entry. The replica would then vote, and could lead, with outdated members.
 */
final class RepeatedAppends {

    private RepeatedAppends() {}

    /** Appends must not overlap. A success does not mean that the entries are flushed. */
    static CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer.Division division, AppendEntriesRequestProto request, AppendGate.Target ratis)
            throws IOException {
        TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
        if (division.getRaftConf().getLogEntryIndex() <= last.getIndex()
                || !last.equals(division.getRaftLog().getTermIndex(last.getIndex()))) {
            return ratis.append(request);
        }
        // The log holds the last entry, and therefore all of them, so a heartbeat does the same.
        return ratis.append(request.toBuilder()
                        .clearEntries()
                        .setPreviousLog(last.toProto())
                        .build())
                .thenApply(reply -> reply.getResult() == AppendResult.SUCCESS ? acknowledging(last, reply) : reply);
    }

    private static AppendEntriesReplyProto acknowledging(TermIndex last, AppendEntriesReplyProto heartbeat) {
        return heartbeat.toBuilder()
                .setIsHearbeat(false)
                .setMatchIndex(last.getIndex())
                .setNextIndex(last.getIndex() + 1)
                .build();
    }
}
