package io.gq.broker.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.gq.proto.v1.FetchResponse;
import io.gq.proto.v1.FetchedPartition;
import io.gq.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FetchReplyTest {

    @Test
    void shouldEncodeWhatTheGeneratedClassParses() {
        Seeds.check(100, seeds -> {
            FetchReply reply = new FetchReply();
            FetchResponse.Builder expected = FetchResponse.newBuilder();
            for (int partition = seeds.between(0, 5); partition > 0; partition--) {
                // Around the sizes at which a length takes another byte.
                byte[] batches = new byte[Math.max(0, seeds.pick(0, 128, 16_384, 100_000) + seeds.between(-20, 3))];
                new Random(partition).nextBytes(batches);
                FetchedPartition fields = FetchedPartition.newBuilder()
                        .setPartition(partition - 1)
                        .setHighWatermark(seeds.pick(-1, 0, 1 << 30))
                        .build();
                ByteBuffer buffer = seeds.pick(
                        ByteBuffer.allocate(batches.length + 10), ByteBuffer.allocateDirect(batches.length + 10));
                reply.add(
                        fields,
                        buffer.put(7, batches).slice(4, batches.length + 3).position(3));
                expected.addPartitions(fields.toBuilder().setBatches(ByteString.copyFrom(batches)));
            }
            assertThat(reply.available()).isEqualTo(expected.build().getSerializedSize());
            assertThat(decode(reply, seeds.between(0, reply.available() + 1))).isEqualTo(expected.build());
        });
    }

    /** Reads the first bytes, and drains the rest. */
    private static FetchResponse decode(FetchReply reply, int readBytes) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.write(reply.readNBytes(readBytes));
            int rest = reply.available();
            assertThat(reply.drainTo(bytes)).isEqualTo(rest);
            assertThat(reply.available()).isZero();
            assertThat(reply.read()).isEqualTo(-1);
            return FetchResponse.parseFrom(bytes.toByteArray());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
