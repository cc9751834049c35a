package io.gq.broker.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services that dry endpoints are given. They reject every call that is not listed as having a dry form. */
public final class DryRunService {

    private DryRunService() {}

    /** Returns a service that has no dry form, and no implementation behind it. */
    public static <S> S none(Class<S> type) {
        return proxy(type, null, Set.of());
    }

    /** @param methods those that only read, or that {@code dry} stops before any effect */
    public static <S> S of(Class<S> type, S dry, String... methods) {
        Set<String> listed = Set.of(methods);
        Set<String> declared = Stream.of(type.getMethods()).map(Method::getName).collect(Collectors.toSet());
        if (!declared.containsAll(listed)) {
            throw new IllegalArgumentException("methods: " + listed + " (expected: methods of " + type.getName() + ")");
        }
        return proxy(type, dry, listed);
    }

    private static <S> S proxy(Class<S> type, @Nullable S dry, Set<String> listed) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(type, arguments);
                    }
                    if (!listed.contains(method.getName())) {
                        throw new BrokerException(
                                ErrorCode.UNSUPPORTED_VERSION,
                                "This request has no dry run, because " + type.getSimpleName() + "." + method.getName()
                                        + " has none.");
                    }
                    try {
                        return method.invoke(dry, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNullElse(e.getCause(), e);
                    }
                }));
    }
}
