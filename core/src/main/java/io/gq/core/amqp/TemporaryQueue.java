package io.gq.core.amqp;

/**
 * An exclusive or auto-delete queue of an AMQP client.
 *
 * @param id distinguishes it from other queues that had its name
 * @param broker the node that has its messages in memory
 * @param messages those that wait for a consumer; -1, like {@code consumers}, if its broker did not respond
 */
public record TemporaryQueue(
        String name, String id, int broker, boolean exclusive, boolean autoDelete, long messages, int consumers) {}
