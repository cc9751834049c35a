package io.gq.controller;

import com.google.protobuf.CodedOutputStream;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.proto.v1.ControllerCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Encodings that tests can compare: map fields are in key order. */
final class Encoded {

    private Encoded() {}

    static byte[] image(ControllerStateMachine machine) {
        return ClusterImageCodec.encode(machine.image());
    }

    static ByteBuffer command(ControllerCommand command) {
        byte[] bytes = new byte[command.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            command.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("an array does not fail", e);
        }
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }
}
