package io.gq.spring;

import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.RunningJob;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a bean's method as the handler of a job type. Execution is at-least-once, so the method should be idempotent.
 * Several threads call it at a time, through the bean's proxy.
 *
 * <p>It may take, in any order, the payload, the {@link RunningJob}, its {@link Steps}, and in a completion job the
 * {@link BatchCounts}. The payload is read from JSON, unless it is declared as {@code byte[]}. The return value is stored as JSON.
 *
 * <p>An exception fails the attempt; see {@link PermanentFailureException} and {@link RetryAfterException}. The thread
 * is interrupted if the attempt times out, the job is cancelled, or the drain timeout expires. A {@code @Transactional}
 * method that declares a checked exception needs {@code rollbackFor}, or the application does not start.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface JobHandler {

    /** The job type, or the empty string for jobs without one. Property placeholders are resolved. */
    String value();

    /** The queue; by default {@code gq.queue}. Property placeholders are resolved. */
    String queue() default "";
}
