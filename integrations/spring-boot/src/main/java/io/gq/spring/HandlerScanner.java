package io.gq.spring;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Finds the {@link JobHandler} methods of all beans, including lazy ones. */
final class HandlerScanner {

    private static final Logger LOG = LoggerFactory.getLogger(HandlerScanner.class);
    private static final boolean TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.interceptor.TransactionAttributeSource",
            HandlerScanner.class.getClassLoader());

    private final ConfigurableListableBeanFactory beans;
    private final JobJson json;
    private final String defaultQueue;

    HandlerScanner(ConfigurableListableBeanFactory beans, JobJson json, String defaultQueue) {
        this.beans = beans;
        this.json = json;
        this.defaultQueue = defaultQueue;
    }

    /**
     * Returns the handlers by queue and type.
     *
     * @throws IllegalStateException if a method is unusable, or two handle the same jobs
     */
    Map<String, Map<String, HandlerMethod>> scan() {
        Map<String, Map<String, HandlerMethod>> handlers = new TreeMap<>();
        for (String name : beans.getBeanNamesForType(Object.class)) {
            Class<?> type = ScopedProxyUtils.isScopedTarget(name) ? null : targetClass(name);
            if (type != null && !type.getName().startsWith("org.springframework.")) {
                annotatedMethods(type)
                        .forEach((method, annotation) -> add(handlers, annotation, handler(name, type, method)));
            }
        }
        return handlers;
    }

    private HandlerMethod handler(String name, Class<?> type, Method method) {
        HandlerMethod handler = new HandlerMethod(json, name, beans.getBean(name), type, method);
        if (TRANSACTIONS) {
            RollbackCheck.committing(beans, type, method).ifPresent(thrown -> {
                throw handler.unusable("Spring commits its transaction when it throws " + thrown.getSimpleName()
                        + ", so a failed attempt would keep its partial work. "
                        + "Use @Transactional(rollbackFor = Exception.class).");
            });
            if (handler.takesSteps() && RollbackCheck.isTransactional(beans, type, method)) {
                LOG.warn(
                        "a wait or failure rolls back the writes of steps that will not run again, "
                                + "move @Transactional into the steps handler={}",
                        handler);
            }
        }
        return handler;
    }

    private @Nullable Class<?> targetClass(String name) {
        Object singleton = beans.getSingleton(name);
        Class<?> type = singleton == null || singleton instanceof FactoryBean
                ? AutoProxyUtils.determineTargetClass(beans, name)
                : AopProxyUtils.ultimateTargetClass(singleton);
        return type == null ? null : ClassUtils.getUserClass(type);
    }

    private static Map<Method, JobHandler> annotatedMethods(Class<?> type) {
        try {
            return MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<JobHandler>)
                    method -> AnnotatedElementUtils.findMergedAnnotation(method, JobHandler.class));
        } catch (IllegalStateException e) {
            if (e.getCause() instanceof NoClassDefFoundError) {
                return Map.of(); // a library's bean whose methods mention an optional dependency
            }
            throw e;
        }
    }

    private void add(Map<String, Map<String, HandlerMethod>> handlers, JobHandler annotation, HandlerMethod handler) {
        String queue = annotation.queue().isEmpty() ? defaultQueue : resolve(annotation.queue());
        String type = resolve(annotation.value());
        JobQueues.checkName("The queue of @JobHandler " + handler, queue);
        if (type.contains("${")) {
            throw new IllegalStateException(
                    "The type of @JobHandler " + handler + " has an undefined property: " + type);
        }
        HandlerMethod other =
                handlers.computeIfAbsent(queue, key -> new TreeMap<>()).putIfAbsent(type, handler);
        if (other != null) {
            throw new IllegalStateException("Both " + other + " and " + handler + " handle the type '" + type
                    + "' in queue '" + queue + "'. Give one @JobHandler another type or queue.");
        }
    }

    private String resolve(String text) {
        return Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), text);
    }
}
