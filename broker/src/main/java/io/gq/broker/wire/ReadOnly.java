package io.gq.broker.wire;

import io.gq.core.service.DryRun;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates the views of interfaces that dry runs are given. A method that is not listed as a read throws DRY_RUN_PASSED. */
public final class ReadOnly {

    private ReadOnly() {}

    public static <T> T of(Class<T> type, T real, String... reads) {
        Set<String> listed = Set.of(reads);
        Set<String> declared = Stream.of(type.getMethods()).map(Method::getName).collect(Collectors.toSet());
        if (!declared.containsAll(listed)) {
            throw new IllegalArgumentException("reads: " + listed + " (expected: methods of " + type.getName() + ")");
        }
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(type, arguments);
                    }
                    if (!listed.contains(method.getName())) {
                        throw DryRun.passed();
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNullElse(e.getCause(), e);
                    }
                }));
    }
}
