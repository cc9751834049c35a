package io.gq.spring;

import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.RunningJob;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/** A bean's {@link JobHandler} method, whose signature has been checked. */
final class HandlerMethod {

    private final String description;
    private final Object bean;
    private final Method invocable;
    private final JobJson json;
    private final List<Type> parameters;

    /**
     * @param bean as other beans see it, which may be a proxy
     * @param type the class behind that proxy
     * @throws IllegalStateException if the method cannot be a handler
     */
    HandlerMethod(JobJson json, String beanName, Object bean, Class<?> type, Method method) {
        this.description = type.getSimpleName() + "." + method.getName() + " (bean '" + beanName + "')";
        this.bean = bean;
        this.json = json;
        this.parameters = json.library().parameterTypes(type, method);
        check(type, method);
        try {
            this.invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
        } catch (IllegalStateException e) {
            throw unusable("its bean's proxy does not expose it. Declare it in an interface of the bean.");
        }
        ReflectionUtils.makeAccessible(invocable);
    }

    private void check(Class<?> type, Method method) {
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers)) {
            throw unusable("it is private or static, so no proxy could intercept it. Remove that modifier.");
        }
        if (Modifier.isFinal(modifiers) && AopUtils.isCglibProxy(bean)) {
            throw unusable("it is final, so its bean's proxy cannot intercept it. Remove that modifier.");
        }
        if (isAsynchronous(type, method)) {
            throw unusable("it is asynchronous, so its job would complete before the work is done. "
                    + "Wait for the work in the method, and return the result itself.");
        }
        long payloads = parameters.stream().filter(this::isPayload).count();
        if (payloads > 1) {
            throw unusable("it has " + payloads + " payload parameters. Combine them in a record; "
                    + "the only other parameters are RunningJob, Steps and BatchCounts.");
        }
    }

    private static boolean isAsynchronous(Class<?> type, Method method) {
        Class<?> result = method.getReturnType();
        return Stream.of(Future.class, CompletionStage.class, Flow.Publisher.class)
                        .anyMatch(later -> later.isAssignableFrom(result))
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null
                || KotlinDetector.isSuspendingFunction(method)
                || AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    private boolean isPayload(Type parameter) {
        Class<?> raw = json.library().rawClass(parameter);
        return raw != RunningJob.class && raw != Steps.class && raw != BatchCounts.class;
    }

    boolean takesSteps() {
        return parameters.stream().anyMatch(type -> json.library().rawClass(type) == Steps.class);
    }

    IllegalStateException unusable(String reason) {
        return new IllegalStateException(description + " cannot be a @JobHandler: " + reason);
    }

    /** Calls the method, and throws whatever it throws. */
    @Nullable
    Object invoke(RunningJob job, Supplier<Steps> steps) throws Exception {
        Object[] arguments =
                parameters.stream().map(type -> argument(type, job, steps)).toArray();
        try {
            return invocable.invoke(bean, arguments);
        } catch (InvocationTargetException e) {
            if (e.getTargetException() instanceof Error error) {
                throw error;
            }
            throw e.getTargetException() instanceof Exception thrown ? thrown : e;
        }
    }

    private @Nullable Object argument(Type type, RunningJob job, Supplier<Steps> steps) {
        Class<?> raw = json.library().rawClass(type);
        if (raw == RunningJob.class) {
            return job;
        }
        if (raw == Steps.class) {
            return steps.get();
        }
        if (raw == BatchCounts.class) {
            return job.batchResult()
                    .orElseThrow(() -> new PermanentFailureException(
                            description + " takes BatchCounts, but the job is not the completion job of a batch."));
        }
        try {
            return json.readPayload(job.payload(), job.format(), type);
        } catch (IOException | RuntimeException e) {
            throw new PermanentFailureException(
                    "The payload cannot be read as " + json.library().describe(type) + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return description;
    }
}
