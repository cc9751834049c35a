package io.gq.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class AppendDecoderTest {

    @Test
    void shouldShareOnlyThePayloadsWithTheFrame() throws IOException {
        byte[] body = request("p").toByteArray();

        AppendEntriesRequestProto decoded = AppendDecoder.decode(body);
        assertThat(decoded).isEqualTo(request("p"));

        Arrays.fill(body, (byte) 'x');
        assertThat(decoded).isEqualTo(request("x"));
    }

    private static AppendEntriesRequestProto request(String letter) {
        StateMachineLogEntryProto command = StateMachineLogEntryProto.newBuilder()
                .setLogData(ByteString.copyFromUtf8("command"))
                .setClientId(ByteString.copyFromUtf8("client"))
                .build();
        StateMachineEntryProto payload = StateMachineEntryProto.newBuilder()
                .setStateMachineData(ByteString.copyFromUtf8(letter.repeat(AppendDecoder.SHARED_BYTES_MIN)))
                .build();
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8("leader")))
                .addEntries(LogEntryProto.newBuilder().setIndex(1).setStateMachineLogEntry(command))
                .addEntries(LogEntryProto.newBuilder()
                        .setIndex(2)
                        .setStateMachineLogEntry(command.toBuilder().setStateMachineEntry(payload)))
                .addEntries(LogEntryProto.newBuilder()
                        .setIndex(3)
                        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(2)))
                .build();
    }
}
