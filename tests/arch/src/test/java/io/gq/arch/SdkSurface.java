package io.gq.arch;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The public types and members in the SDK's jar, which ships all of {@code client} and {@code core}. Its generated classes follow from
 * the {@link ProtocolSurface}.
 */
final class SdkSurface {

    private static final Pattern SHIPPED = Pattern.compile("io\\.gq\\.(client|core)(\\.(?!internal\\b)\\w+)*");

    private SdkSurface() {}

    static NavigableSet<String> list() {
        NavigableSet<String> lines = new TreeSet<>();
        for (JavaClass type : Code.MAIN) {
            if (isVisible(type.getModifiers())
                    && SHIPPED.matcher(type.getPackageName()).matches()) {
                lines.add(type.getName());
                type.getMembers().stream()
                        .filter(member -> isVisible(member.getModifiers()))
                        .map(JavaMember::getFullName)
                        .forEach(lines::add);
            }
        }
        return lines;
    }

    private static boolean isVisible(Set<JavaModifier> modifiers) {
        return (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED))
                && !modifiers.contains(JavaModifier.SYNTHETIC);
    }
}
