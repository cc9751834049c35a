package io.gq.cli.support;

import io.gq.core.security.Passwords;
import io.gq.core.security.Tokens;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads a password or token from a file. */
public final class SecretFile {

    private interface Decoder {
        String read(InputStream in) throws IOException;
    }

    private SecretFile() {}

    /** Describes a space at either end of a password, which an editor does not show. */
    public static Optional<String> padding(String password) {
        if (Character.isSpaceChar(password.charAt(password.length() - 1))) {
            return Optional.of("ends with a space");
        }
        return Character.isSpaceChar(password.charAt(0)) ? Optional.of("starts with a space") : Optional.empty();
    }

    /** An error does not repeat the file's name, which may be the secret itself, given by mistake. */
    public static String read(String what, String file) {
        return read(what, file, Passwords::read);
    }

    /** As {@link #read}, for a token or a JWT. */
    public static String readToken(String file) {
        return read("token", file, Tokens::read);
    }

    private static String read(String what, String file, Decoder decoder) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return decoder.read(in);
        } catch (NoSuchFileException e) {
            throw new UsageException(
                    "The " + what + " file does not exist. Give the name of a file that contains the " + what + ".");
        } catch (AccessDeniedException e) {
            throw new UsageException("The " + what + " file is not readable.");
        } catch (IOException e) {
            throw new UsageException("Cannot use the " + what + " file: " + e.getMessage() + ".");
        }
    }
}
