package io.gq.client.half;

/**
 * The application's own transaction, which runs between the prepare and the decision of a half message.
 *
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface LocalTransaction<E extends Exception> {

    /** Runs the transaction to its end and returns the outcome. An exception leaves the decision to the checks. */
    Decision run(HalfMessage message) throws E;
}
