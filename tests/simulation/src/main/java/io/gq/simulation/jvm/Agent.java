package io.gq.simulation.jvm;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

/** Passes the broker's classes and those of Ratis through the {@link Rewriter}. The shipped jars stay as they are. */
public final class Agent implements ClassFileTransformer {

    /** gRPC's blocking stubs wait in the last one. */
    private static final Pattern REWRITTEN = Pattern.compile("io/gq/(?!simulation/|testing/|proto/).*"
            + "|org/apache/ratis/(?!thirdparty/|proto/).*"
            + "|io/grpc/stub/ClientCalls\\$BlockingResponseStream.*");

    /** Not Ratis' utilities: they lock when a cache of weak references misses, which depends on the garbage collector. */
    private static final Pattern PREEMPTIBLE = Pattern.compile("io/gq/raft/.*|org/apache/ratis/server/.*");

    private static volatile boolean installed;

    private final Replacements replacements;

    private Agent(Replacements replacements) {
        this.replacements = replacements;
    }

    public static void premain(@Nullable String options, Instrumentation jvm) throws IOException {
        jvm.addTransformer(new Agent(Replacements.of("JdkSubstitutes", "LibrarySubstitutes")));
        installed = true;
    }

    /** @throws IllegalStateException if the JVM was started without the agent */
    public static void require() {
        if (!installed) {
            throw new IllegalStateException(
                    "Start the JVM with -javaagent:tests/simulation/target/simulation-agent.jar, as tools/simulate.sh does.");
        }
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> redefined,
            ProtectionDomain domain,
            byte[] bytes) {
        if (name == null || !REWRITTEN.matcher(name).matches()) {
            return null;
        }
        try {
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            new ClassReader(bytes)
                    .accept(
                            new Rewriter(
                                    writer,
                                    replacements,
                                    PREEMPTIBLE.matcher(name).matches()),
                            0);
            return writer.toByteArray();
        } catch (RuntimeException e) {
            // The JVM would ignore the exception and load the original, whose history cannot be repeated.
            new IllegalStateException("Cannot rewrite " + name + ".", e).printStackTrace();
            return new byte[1];
        }
    }
}
