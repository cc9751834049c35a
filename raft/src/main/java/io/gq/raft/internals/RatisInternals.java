package io.gq.raft.internals;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/** Reflective access to private members of Ratis 3.3.0. No group can run if one is missing. */
public final class RatisInternals {

    private RatisInternals() {}

    public static Object value(Object owner, String name) throws ReflectiveOperationException {
        return value(owner, owner.getClass(), name);
    }

    public static void set(Object owner, String name, Object value) throws ReflectiveOperationException {
        field(owner.getClass(), name).set(owner, value);
    }

    public static void stopPauseMonitor(RaftServer server) {
        try {
            ((JvmPauseMonitor) value(server, "pauseMonitor")).stop();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ends a leader's staging of new members as if they had stopped responding. */
    public static void failStaging(Object staging) {
        try {
            Class<?> progress = Class.forName("org.apache.ratis.server.impl.LeaderStateImpl$BootStrapProgress");
            Method fail = staging.getClass().getDeclaredMethod("fail", progress);
            fail.setAccessible(true);
            fail.invoke(staging, field(progress, "NOPROGRESS").get(null));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    public static Object value(Object owner, Class<?> declaring, String name) throws ReflectiveOperationException {
        return field(declaring, name).get(owner);
    }

    private static Field field(Class<?> declaring, String name) throws ReflectiveOperationException {
        Field field = declaring.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
