package io.gq.client.jobs;

/**
 * The function of a step that has no value.
 *
 * @param <E> the checked exception that it throws, if any
 */
@FunctionalInterface
public interface StepAction<E extends Exception> {

    void run() throws E;
}
