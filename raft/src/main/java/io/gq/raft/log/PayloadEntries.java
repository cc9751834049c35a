package io.gq.raft.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog.EntryWithData;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;

/** An entry is sent with its payload, and logged as a header that holds only the size of the complete entry. */
final class PayloadEntries {
    private PayloadEntries() {}

    static boolean hasPayload(LogEntryProto entry) {
        return !entry.getStateMachineLogEntry()
                .getStateMachineEntry()
                .getStateMachineData()
                .isEmpty();
    }

    static boolean isHeader(LogEntryProto entry) {
        return entry.getStateMachineLogEntry().hasStateMachineEntry() && !hasPayload(entry);
    }

    static LogEntryProto header(LogEntryProto entry) {
        return with(
                entry,
                StateMachineEntryProto.newBuilder()
                        .setLogEntryProtoSerializedSize(entry.getSerializedSize())
                        .build());
    }

    private static LogEntryProto with(LogEntryProto entry, StateMachineEntryProto payload) {
        StateMachineLogEntryProto body = entry.getStateMachineLogEntry();
        return LogEntryProto.newBuilder()
                .setTerm(entry.getTerm())
                .setIndex(entry.getIndex())
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setTypeValue(body.getTypeValue())
                        .setClientId(body.getClientId())
                        .setCallId(body.getCallId())
                        .setLogData(body.getLogData())
                        .setStateMachineEntry(payload)
                        .build())
                .build();
    }

    /** An entry that needs nothing from the disk. */
    record Complete(LogEntryProto entry) implements EntryWithData {
        @Override
        public int getSerializedSize() {
            return entry.getSerializedSize();
        }

        @Override
        public LogEntryProto getEntry(TimeDuration timeout) {
            return entry;
        }
    }

    /** An entry whose payload is being read. */
    record Reading(LogEntryProto header, CompletableFuture<ByteString> payload) implements EntryWithData {
        @Override
        public int getSerializedSize() {
            return LogProtoUtils.getSerializedSize(header);
        }

        @Override
        public LogEntryProto getEntry(TimeDuration timeout) throws RaftLogIOException, TimeoutException {
            try {
                ByteString bytes = payload.get(timeout.getDuration(), timeout.getUnit());
                if (bytes.isEmpty()) {
                    throw new RaftLogIOException("the payload of entry " + header.getIndex() + " is empty");
                }
                return with(
                        header,
                        StateMachineEntryProto.newBuilder()
                                .setStateMachineData(bytes)
                                .build());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RaftLogIOException("interrupted while reading entry " + header.getIndex(), e);
            } catch (ExecutionException e) {
                throw new RaftLogIOException("cannot read the payload of entry " + header.getIndex(), e.getCause());
            }
        }
    }
}
