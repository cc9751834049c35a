package io.gq.simulation;

import io.gq.simulation.jvm.Agent;
import java.lang.reflect.Field;

/**
 * Removes the two sources of chance that the JVM adds to any program: identity hash codes, and the salt by which {@code Set.of} and
 * {@code Map.copyOf} vary their order from one start to the next. Both decide in which order a broker visits its collections.
 *
 * <p>It needs the options in {@code jvm.options}. They make every identity hash code 1, and keep the JIT compiler from taking the salt for
 * a constant while the JVM boots.
 */
final class RepeatableJvm {

    private RepeatableJvm() {}

    /** Must run first in {@code main}. */
    static void require() {
        Agent.require();
        if (System.identityHashCode(new Object()) != 1) {
            throw new IllegalStateException(
                    "Start the JVM with @tests/simulation/jvm.options, as tools/simulate.sh does.");
        }
        try {
            Class<?> collections = Class.forName("java.util.ImmutableCollections");
            overwrite(collections.getDeclaredField("SALT32L"), "putLong", long.class, 0L);
            overwrite(collections.getDeclaredField("REVERSE"), "putBoolean", boolean.class, false);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This JDK's immutable collections cannot be given a fixed order.", e);
        }
    }

    /** By reflection, because the compiler warns about any direct use of Unsafe. */
    private static void overwrite(Field constant, String put, Class<?> type, Object value)
            throws ReflectiveOperationException {
        Class<?> api = Class.forName("sun.misc.Unsafe");
        Field instance = api.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Object unsafe = instance.get(null);
        Object base = api.getMethod("staticFieldBase", Field.class).invoke(unsafe, constant);
        Object offset = api.getMethod("staticFieldOffset", Field.class).invoke(unsafe, constant);
        api.getMethod(put, Object.class, long.class, type).invoke(unsafe, base, offset, value);
    }
}
