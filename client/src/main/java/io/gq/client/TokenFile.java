package io.gq.client;

import io.gq.core.ErrorCode;
import io.gq.core.security.Tokens;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Reads the token in a file. An error does not repeat the file's name, which may be the token itself, given by mistake. */
record TokenFile(Path file) implements Supplier<String> {

    /** The failure is retriable, because the file may be about to be written. */
    @Override
    public String get() {
        try (InputStream in = Files.newInputStream(file)) {
            return Tokens.read(in);
        } catch (IOException e) {
            String reason = e instanceof FileSystemException ? "it does not exist or is not readable" : e.getMessage();
            throw new GqException(ErrorCode.LOGIN_EXPIRED, "Cannot use the token file: " + reason + ".");
        }
    }

    @Override
    public String toString() {
        return "TokenFile";
    }
}
