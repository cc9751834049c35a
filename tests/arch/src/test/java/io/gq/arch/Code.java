package io.gq.arch;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.core.importer.Locations;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The shipped classes of all modules, read once, and the words the rules are made of. */
final class Code {

    private static final Pattern NOT_SHIPPED =
            Pattern.compile("(/test-classes|/testing/target/classes|/gq-testing-[^/]*|-tests\\.jar!)/$");

    /** The project's root. Modules run their tests in their own folder. */
    static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();

    /** The Ratis package below which the module {@code raft} has classes of its own. */
    static final String RATIS_PACKAGE = "org.apache.ratis.server";

    /** Every class, in any package, that is compiled from a module's main sources, unless they are generated. The module {@code testing} never ships. */
    static final JavaClasses MAIN = new ClassFileImporter()
            .withImportOption(location -> !location.contains("!/picocli/")) // the CLI's jar has a copy of it
            .withImportOption(location -> !location.contains("/io/gq/proto/"))
            .importLocations(moduleLocations());

    private Code() {}

    private static List<Location> moduleLocations() {
        return Locations.ofPackage("io.gq").stream()
                .map(location -> location.asURI().toString().replaceFirst("io/gq/?$", ""))
                .filter(module -> !NOT_SHIPPED.matcher(module).find())
                .map(module -> Location.of(URI.create(module)))
                .toList();
    }

    /** The class itself or anything nested in it. */
    static DescribedPredicate<JavaClass> oneOf(Set<String> names) {
        return DescribedPredicate.describe("one of " + names, type -> names.contains(outermost(type)));
    }

    static DescribedPredicate<JavaAccess<?>> accessTo(String description, Set<String> members) {
        return DescribedPredicate.describe(
                description,
                access -> members.contains(access.getTargetOwner().getFullName() + "."
                        + access.getTarget().getName()));
    }

    static String outermost(JavaClass type) {
        String name = type.getFullName();
        int nested = name.indexOf('$');
        return nested < 0 ? name : name.substring(0, nested);
    }
}
