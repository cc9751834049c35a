package io.gq.broker.data;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Small text files that are there whole or not at all. */
final class DurableFiles {

    private DurableFiles() {}

    /** Puts a file in the place of another; durable when it returns. */
    static void replace(StorageFiles files, Path file, String text) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (StorageFile written = files.open(temporary)) {
            written.truncate(0);
            written.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
            written.force();
        }
        files.rename(temporary, file);
        files.syncDirectory(file.getParent());
    }

    /** Replaces invalid characters, so that the file fails its checksum. */
    static String read(StorageFiles files, Path file) throws IOException {
        return new String(files.readAll(file), StandardCharsets.UTF_8);
    }

    /** Returns the text before its last line, or empty unless that line is {@code crc32c=} with the checksum of that text. */
    static Optional<String> checked(String text) {
        int crcAt = text.lastIndexOf("crc32c=");
        String body = text.substring(0, Math.max(crcAt, 0));
        return text.substring(body.length()).trim().equals("crc32c=" + crc(body))
                ? Optional.of(body)
                : Optional.empty();
    }

    /** Eight hexadecimal digits. */
    static String crc(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format(Locale.ROOT, "%08x", crc.getValue());
    }
}
