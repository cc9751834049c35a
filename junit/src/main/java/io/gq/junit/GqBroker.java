package io.gq.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A broker that runs in this JVM, by default as a single-node cluster. It stores its data in a temporary directory. */
public final class GqBroker implements AutoCloseable {

    private final Path home;
    private final BrokerCalls broker;
    private boolean closed;

    private GqBroker(Path home, BrokerCalls broker) {
        this.home = home;
        this.broker = broker;
    }

    /**
     * Starts a broker and waits until it is ready. The first start in a JVM takes a few seconds; later ones take less than a second.
     *
     * @param settings broker settings, each in the form {@code key=value}
     * @throws IllegalStateException if a setting is invalid or the broker fails to start, or takes more than 30 s to join its cluster or to become ready
     */
    public static GqBroker start(List<String> settings) {
        Path home;
        try {
            home = Files.createTempDirectory("gq-junit-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            return new GqBroker(home, BrokerCalls.start(home, settings));
        } catch (RuntimeException e) {
            Folders.delete(home);
            throw e;
        }
    }

    /** Returns the address that clients connect to, as {@code host:port}. */
    public String bootstrap() {
        return broker.bootstrap();
    }

    /** Returns the value of {@code bootstrap.servers} for Kafka clients. Topics are created on first use. */
    public String kafkaBootstrap() {
        return broker.kafkaBootstrap();
    }

    Path home() {
        return home;
    }

    /** Returns the broker's current time, including all calls to {@link #advance}. */
    public Instant now() {
        return broker.now();
    }

    /**
     * Advances the broker's clock, so that retention periods, delays and session timeouts expire without waiting. Work that becomes due
     * starts before this method returns, but may complete later.
     */
    public void advance(Duration by) {
        broker.advance(by);
    }

    /** Stops the broker and deletes its data, unless it is closed already. {@link GqExtension} does this for the brokers that it injects. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        broker.close();
        Folders.delete(home);
    }
}
