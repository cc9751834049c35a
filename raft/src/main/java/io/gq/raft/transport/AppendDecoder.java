package io.gq.raft.transport;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** As {@link Frame#decode}, but leaves the payloads of a large append in its frame. They are released once they are stored, unlike the rest. */
final class AppendDecoder {

    /** Below this size, copying the payloads costs less than parsing the rest twice. */
    static final int SHARED_BYTES_MIN = 32 << 10;

    private AppendDecoder() {}

    /** @param body must not change afterwards */
    static AppendEntriesRequestProto decode(byte[] body) throws IOException {
        if (body.length < SHARED_BYTES_MIN) {
            return Frame.decode(AppendEntriesRequestProto.parser(), body);
        }
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        in.enableAliasing(true);
        AppendEntriesRequestProto shared = AppendEntriesRequestProto.parseFrom(in);

        AppendEntriesRequestProto.Builder headers = shared.toBuilder();
        for (int i = 0; i < shared.getEntriesCount(); i++) {
            if (!payload(shared, i).isEmpty()) {
                payloadOf(headers, i).clearStateMachineData();
            }
        }
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().mergeFrom(headers.build().toByteArray());
        for (int i = 0; i < shared.getEntriesCount(); i++) {
            if (!payload(shared, i).isEmpty()) {
                payloadOf(request, i).setStateMachineData(payload(shared, i));
            }
        }
        return request.build();
    }

    private static ByteString payload(AppendEntriesRequestProto request, int entry) {
        return request.getEntries(entry)
                .getStateMachineLogEntry()
                .getStateMachineEntry()
                .getStateMachineData();
    }

    private static StateMachineEntryProto.Builder payloadOf(AppendEntriesRequestProto.Builder request, int entry) {
        return request.getEntriesBuilder(entry).getStateMachineLogEntryBuilder().getStateMachineEntryBuilder();
    }
}
