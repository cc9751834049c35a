package io.gq.objects;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where a store keeps its objects. */
public sealed interface StoreLocation {

    String EXPECTED = "a directory or s3://bucket/prefix";

    record Directory(Path root) implements StoreLocation {

        private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:/.*|(?i:s3:).*", Pattern.DOTALL);
    }

    /** @param prefix empty, or the start of every key, with a final slash */
    record Bucket(String name, String prefix) implements StoreLocation {

        private static final Pattern URL = Pattern.compile("s3://([A-Za-z0-9][A-Za-z0-9._-]{1,254})(?:/+(.*?))?/*");
    }

    /** Returns empty if the text is blank or a malformed URL, which must not become the name of a directory. */
    static Optional<StoreLocation> parse(String text) {
        Matcher s3 = Bucket.URL.matcher(text);
        if (s3.matches()) {
            String prefix = s3.group(2) == null || s3.group(2).isEmpty() ? "" : s3.group(2) + "/";
            return Optional.of(new Bucket(s3.group(1), prefix));
        }
        if (text.isBlank() || Directory.URL.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Directory(Path.of(text)));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }
}
