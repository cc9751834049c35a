package io.gq.cli.security;

import io.gq.cli.support.Commands;
import io.gq.cli.support.CommonOptions;
import io.gq.cli.support.PrivateFile;
import io.gq.cli.support.Reply;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Where a generated secret goes: to stdout, or to a file that is created before the cluster is changed. */
final class SecretOutput implements AutoCloseable {

    private final @Nullable Path path;
    private final @Nullable PrivateFile file;
    private boolean saved;

    private SecretOutput(@Nullable Path path, @Nullable PrivateFile file) {
        this.path = path;
        this.file = file;
    }

    /** @param path null for stdout */
    static SecretOutput open(String option, @Nullable Path path) {
        try {
            return new SecretOutput(path, path == null ? null : PrivateFile.create(path));
        } catch (FileAlreadyExistsException e) {
            throw new UsageException(
                    option + ": " + path + " (expected: a file that does not exist yet); nothing was changed");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes the change that sets a generated password. The password is kept unless the cluster has certainly not adopted it. */
    void set(String password, Terminal terminal, Runnable change) {
        try {
            if (file != null) {
                file.write(password + "\n");
                saved = true;
            }
            change.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GqException e) {
            if (e.outcomeUnknown()) {
                terminal.say("warning: The change may have been made. The new password is "
                        + (saved ? "in " + path + "." : password));
            } else if (file != null) {
                file.abandon();
            }
            throw e;
        }
    }

    /**
     * Delivers the secret and reports the change.
     *
     * @param field the secret's name in the JSON, which holds {@code FIELD_file} instead if the secret is in a file
     */
    void deliver(
            Terminal terminal,
            CommonOptions common,
            Map<String, Object> json,
            String field,
            String secret,
            String message) {
        Map<String, Object> result = new TreeMap<>(json);
        saved = saved || (file != null && save(file, secret, terminal));
        result.put(saved ? field + "_file" : field, saved ? String.valueOf(path) : secret);
        if (common.json()) {
            Reply.json(terminal, result);
        } else if (!saved) {
            Reply.text(terminal, secret + "\n");
        }
        common.remark(
                terminal,
                message
                        + (saved
                                ? " The " + field + " is in " + path + "."
                                : " The " + field + " cannot be shown again."));
        if (file != null && !saved) {
            throw new UncheckedIOException(
                    new IOException("The " + field + " was printed, because " + path + " could not be written."));
        }
    }

    /** The cluster has already changed, so a failure must not lose the only copy. */
    private static boolean save(PrivateFile file, String secret, Terminal terminal) {
        try {
            file.write(secret + "\n");
            return true;
        } catch (IOException e) {
            terminal.say("warning: " + Commands.describe(e));
            return false;
        }
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
