package io.gq.it.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A user's login for tests that run hundreds of commands. Hashing a password takes longer than most commands, so it prefers a token.
 *
 * @param connection the options that every command needs, besides its login
 */
public record QuickLogin(List<String> connection, String user, Path passwordFile, Path tokenFile) {

    /** Commands that can touch credentials, which a token may not do. */
    private static final Pattern NEEDS_PASSWORD =
            Pattern.compile("gq-admin (\\w+-(user|password|token|issuer)|apply|backup|restore)\\b");

    /** Returns the options for a command line. */
    public List<String> optionsFor(String line) {
        List<String> login = NEEDS_PASSWORD.matcher(line).lookingAt()
                ? List.of("--login-user", user, "--login-password-file", passwordFile.toString())
                : List.of("--login-token-file", tokenFile.toString());
        return Stream.concat(connection.stream(), login.stream()).toList();
    }

    /** Returns the command line that must run first. */
    public String createToken() {
        return "gq-admin create-token " + user + " --token-out " + tokenFile;
    }
}
