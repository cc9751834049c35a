package io.gq.docs.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.docs.Words;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the settings of an SDK builder from the Javadoc of its methods. */
final class ClientSettings {

    private static final Pattern SETTER = Pattern.compile(
            "(?:/\\*\\*((?:[^*]++|\\*(?!/))*+)\\*/\\s*)?(?:@\\w+(?:\\([^)]*\\))?\\s*)*public Builder (\\w+\\([^)]*\\))");

    private ClientSettings() {}

    /** Returns the signature and description of each setter of the class's nested {@code Builder}. */
    static List<List<String>> rows(Class<?> owner) {
        String source = Words.read("client/src/main/java/" + owner.getName().replace('.', '/') + ".java");
        List<MatchResult> setters = SETTER.matcher(source).results().toList();
        assertThat(setters)
                .as("setters of %s.Builder", owner.getSimpleName())
                .isNotEmpty()
                .allSatisfy(setter -> assertThat(setter.group(1))
                        .as("Javadoc of %s", setter.group(2))
                        .isNotBlank());
        return setters.stream()
                .map(setter -> List.of(Markdown.code(setter.group(2)), markdown(setter.group(1))))
                .toList();
    }

    private static String markdown(String javadoc) {
        return javadoc.replaceAll("(?m)^\\s*\\*|<p>", "")
                .replaceFirst("(?s)\\s@(param|return|throws|see)\\b.*", "")
                .replaceAll("\\s+", " ")
                .replaceAll("\\{@link (\\w+)#([^}]+)}", "`$1.$2`")
                .replaceAll("\\{@(?:code|link) #?([^}]+)}", "`$1`")
                .strip();
    }
}
