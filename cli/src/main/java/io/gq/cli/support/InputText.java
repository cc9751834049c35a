package io.gq.cli.support;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Text as editors and shells of Windows save it: takes the byte-order mark away, and turns UTF-16 into UTF-8. */
public final class InputText {

    private static final int MARK_BYTES_MAX = 3;
    private static final int BUFFER_CHARS = 32 << 10;

    private InputText() {}

    /**
     * The input without its mark; without one, as it is. Reads no further than a mark reaches: somebody may be typing.
     *
     * @param say told what is done to the input, where anything is
     */
    public static InputStream of(InputStream in, Consumer<String> say) throws IOException {
        byte[] start = new byte[0];
        for (int next = in.read(); next >= 0; next = in.read()) {
            start = Arrays.copyOf(start, start.length + 1);
            start[start.length - 1] = (byte) next;
            Optional<Charset> charset = markedBy(start);
            if (charset.isPresent()) {
                boolean recode = !charset.get().equals(StandardCharsets.UTF_8);
                say.accept("the input is " + charset.get() + " with a byte-order mark; sending it "
                        + (recode ? "as UTF-8 " : "") + "without the mark (--raw sends the bytes unchanged)");
                return recode ? new Recoded(in, charset.get()) : in;
            }
            if (start.length == MARK_BYTES_MAX || (next != 0xef && next != 0xbb && next != 0xfe && next != 0xff)) {
                break;
            }
        }
        return new SequenceInputStream(new ByteArrayInputStream(start), in);
    }

    private static Optional<Charset> markedBy(byte[] start) {
        return List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE).stream()
                .filter(charset -> Arrays.equals("\ufeff".getBytes(charset), start))
                .findFirst();
    }

    /** Text of another encoding, as UTF-8. */
    private static final class Recoded extends InputStream {
        private final Reader text;
        private final Charset charset;
        private final char[] chars = new char[BUFFER_CHARS];
        private ByteArrayInputStream bytes = new ByteArrayInputStream(new byte[0]);

        Recoded(InputStream in, Charset charset) {
            this.text = new InputStreamReader(in, charset.newDecoder()); // which refuses what is not of the encoding
            this.charset = charset;
        }

        @Override
        public int read() throws IOException {
            return fill() ? bytes.read() : -1;
        }

        @Override
        public int read(byte[] to, int offset, int length) throws IOException {
            return fill() ? bytes.read(to, offset, length) : -1;
        }

        private boolean fill() throws IOException {
            while (bytes.available() == 0) {
                int read;
                try {
                    read = text.read(chars, 0, chars.length);
                } catch (CharacterCodingException e) {
                    throw new IOException(
                            "the input has a " + charset
                                    + " byte-order mark but is not valid in that encoding (--raw sends the bytes unchanged)",
                            e);
                }
                if (read < 0) {
                    return false;
                }
                bytes = new ByteArrayInputStream(new String(chars, 0, read).getBytes(StandardCharsets.UTF_8));
            }
            return true;
        }

        @Override
        public void close() throws IOException {
            text.close();
        }
    }
}
