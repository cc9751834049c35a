package io.gq.arch;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.gq.docs.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Clock, randomness and threads come through constructors; only composition roots draw them from the system. */
@Tag("slow")
class OutsideWorldTest {

    private static final Set<String> ROOTS = Set.of(
            "io.gq.broker.Main",
            "io.gq.broker.Broker",
            "io.gq.broker.node.BrokerRuntime",
            "io.gq.broker.DevCommand",
            "io.gq.broker.node.RuntimeThreads",
            "io.gq.client.GqClient");

    private static final DescribedPredicate<JavaClass> NOT_A_ROOT = not(Code.oneOf(ROOTS))
            .and(not(resideInAnyPackage("io.gq.cli..", "io.gq.bench..")))
            .and(not(Code.oneOf(Set.of("io.gq.objects.S3Listing")))) // on the SDK, which has its own clock and threads
            .and(not(Code.oneOf(Set.of("io.gq.core.io.FileChanges")))) // compares with the real file system's times
            .as("outside of composition roots");

    private static final Pattern TEST_SOURCE = Pattern.compile("/(src/test|testing/src/main)/java/.*\\.java$");

    /** {@code Thread.sleep} and that of a time unit, imported or not. A workflow's sleep takes a name first, and blocks no thread. */
    private static final Pattern SLEEP = Pattern.compile("\\bsleep\\s*\\((?!\\s*(\"|name\\b|String\\b))");

    private static ArchRule noSystemClock() {
        return forbid(Code.accessTo(
                "read the system clock",
                Set.of(
                        "java.lang.System.currentTimeMillis",
                        "java.lang.System.nanoTime",
                        "java.time.Instant.now",
                        "java.time.LocalDateTime.now",
                        "java.time.ZonedDateTime.now",
                        "java.time.OffsetDateTime.now",
                        "java.time.InstantSource.system",
                        "java.time.Clock.systemUTC",
                        "java.time.Clock.systemDefaultZone",
                        "java.time.Clock.system")));
    }

    private static ArchRule noDefaultRandomness() {
        return forbid(Code.accessTo(
                        "draw default randomness",
                        Set.of(
                                "java.lang.Math.random",
                                "java.util.UUID.randomUUID",
                                "java.util.random.RandomGenerator.getDefault",
                                "java.util.random.RandomGenerator.of",
                                "java.util.concurrent.ThreadLocalRandom.current",
                                "java.util.Random.<init>",
                                "java.util.SplittableRandom.<init>",
                                "java.security.SecureRandom.<init>"))
                .or(describe(
                        "use ThreadLocalRandom",
                        access -> access.getTargetOwner()
                                .getFullName()
                                .equals("java.util.concurrent.ThreadLocalRandom"))));
    }

    private static ArchRule noThreads() {
        return forbid(Code.accessTo(
                        "start threads",
                        Set.of(
                                "java.lang.Thread.<init>",
                                "java.util.Timer.<init>",
                                "java.util.concurrent.ForkJoinPool.<init>",
                                "java.util.concurrent.ForkJoinPool.commonPool",
                                "java.util.concurrent.CompletableFuture.delayedExecutor",
                                "java.util.concurrent.CompletableFuture.orTimeout",
                                "java.util.concurrent.CompletableFuture.completeOnTimeout"))
                .or(describe(
                        "use Executors",
                        access -> access.getTargetOwner().getFullName().equals("java.util.concurrent.Executors")))
                .or(describe("create a pool without a thread factory", OutsideWorldTest::createsDefaultPool)));
    }

    private static boolean createsDefaultPool(JavaAccess<?> access) {
        return access.getTargetOwner().isAssignableTo(ThreadPoolExecutor.class)
                && access.getName().equals("<init>")
                && access.getTarget() instanceof CodeUnitAccessTarget constructor
                && constructor.getRawParameterTypes().stream()
                        .noneMatch(type -> type.isEquivalentTo(ThreadFactory.class));
    }

    private static ArchRule noSleep() {
        return forbid(Code.accessTo(
                "sleep",
                Set.of(
                        "java.lang.Thread.sleep",
                        "java.util.concurrent.TimeUnit.sleep",
                        "java.util.concurrent.locks.LockSupport.parkNanos",
                        "java.util.concurrent.locks.LockSupport.parkUntil",
                        "org.apache.ratis.util.TimeDuration.sleep")));
    }

    static Stream<ArchRule> rules() {
        return Stream.of(noSystemClock(), noDefaultRandomness(), noThreads(), noSleep());
    }

    @ParameterizedTest
    @MethodSource("rules")
    void shouldHoldForShippedCode(ArchRule rule) {
        rule.check(Code.MAIN);
    }

    @ParameterizedTest
    @CsvSource({
        "io.gq.client, System.nanoTime(), 1",
        "io.gq.client.queue, Math.random(), 1",
        "io.gq.client.queue, java.util.concurrent.Executors.newFixedThreadPool(2), 1",
        "io.gq.client.queue, new java.util.concurrent.ScheduledThreadPoolExecutor(2), 1",
        "io.gq.client.queue, java.util.concurrent.locks.LockSupport.parkNanos(1), 1",
        "org.apache.ratis.server.impl, new Thread(), 1",
        "io.gq.cli.topic, System.nanoTime(), 0"
    })
    void shouldDetectDeliberateViolation(String packageName, String statement, int broken, @TempDir Path folder)
            throws IOException {
        Path source = Files.writeString(
                folder.resolve("Violation.java"),
                "package %s; class Violation { void run() { %s; } }".formatted(packageName, statement));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-cp", folder.toString(), source.toString()))
                .isZero();
        JavaClasses violation = new ClassFileImporter().importPath(folder);

        assertThat(rules().filter(rule ->
                        rule.allowEmptyShould(true).evaluate(violation).hasViolation()))
                .hasSize(broken);
    }

    @Test
    void shouldCheckOurClassesInTheRatisPackageButNotRatisItself() {
        assertThat(Code.MAIN.that(NOT_A_ROOT).stream().map(JavaClass::getName))
                .contains(Code.RATIS_PACKAGE + ".impl.PooledLeader")
                .doesNotContain(Code.RATIS_PACKAGE + ".impl.RaftServerImpl");
    }

    /** By their sources: not every module's tests are compiled when this one runs. */
    @Test
    void shouldNotSleepInTests() {
        List<Path> tests = ProjectFiles.all().stream()
                .filter(file -> TEST_SOURCE.matcher(file.toString()).find())
                .toList();

        assertThat(tests)
                .hasSizeGreaterThan(50)
                .allSatisfy(test -> assertThat(Files.readString(test))
                        .as("a test waits for what it waits for, not for time to pass: %s", test)
                        .doesNotContainPattern(SLEEP));
    }

    private static ArchRule forbid(DescribedPredicate<? super JavaAccess<?>> access) {
        return noClasses()
                .that(NOT_A_ROOT)
                .should()
                .accessTargetWhere(access)
                .because(
                        "a class that takes its clock, randomness and threads by constructor can be tested without them");
    }
}
