package io.gq.client;

import io.gq.client.admin.Admin;
import io.gq.client.admin.Pins;
import io.gq.client.admin.Scaling;
import io.gq.client.admin.Security;
import io.gq.client.backup.Backups;
import io.gq.client.consumer.Consumer;
import io.gq.client.group.Groups;
import io.gq.client.half.HalfMessages;
import io.gq.client.internal.ClientLogin;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.jobs.JobQueue;
import io.gq.client.load.Loads;
import io.gq.client.producer.Producer;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.Queues;
import io.gq.client.schedule.Schedules;
import io.gq.client.transaction.Transactions;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the SDK: a client for one cluster. Producers, consumers and admin clients created from it share
 * its connections and metadata cache. This class is thread-safe.
 *
 * <pre>{@code
 * try (GqClient client = GqClient.connect("127.0.0.1:9092"); Producer producer = client.producer().build()) {
 *     producer.sendAndWait(ProducerRecord.ofText("logs", "hello"));
 * }
 * }</pre>
 */
public final class GqClient implements AutoCloseable {

    private final ClientRuntime runtime;

    private GqClient(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Creates a client with default settings. It connects lazily, so an unreachable address is reported by the first
     * call that needs a broker.
     *
     * @param bootstrap the brokers to contact first, as {@code host:port,host:port,...}
     */
    public static GqClient connect(String bootstrap) {
        return builder().bootstrap(bootstrap).build();
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder for a producer. */
    public Producer.Builder producer() {
        return new Producer.Builder(runtime);
    }

    /** Returns a builder for a consumer. */
    public Consumer.Builder consumer() {
        return new Consumer.Builder(runtime);
    }

    /** Returns the API for managing topics and the cluster. */
    public Admin admin() {
        return new Admin(runtime);
    }

    /** Returns the API for draining, removing and rebalancing brokers. */
    public Scaling scaling() {
        return new Scaling(runtime);
    }

    /** Returns the API for capturing restore points, which {@code gq-admin backup} uses. */
    public Backups backups() {
        return new Backups(runtime);
    }

    /** Returns the API for managing users, tokens, ACLs, quotas and tenants. */
    public Security security() {
        return new Security(runtime);
    }

    /** Returns the API for inspecting consumer groups and resetting their offsets. */
    public Groups groups() {
        return new Groups(runtime);
    }

    /** Returns the API for listing and aborting transactions. To run one, see {@link Producer.Builder#buildTransactional}. */
    public Transactions transactions() {
        return new Transactions(runtime);
    }

    /** Returns the API for managing queues. */
    public Queues queues() {
        return new Queues(runtime);
    }

    /** Returns the API for enqueuing, inspecting and running the jobs of the named queue. */
    public JobQueue jobs(String queue) {
        return new JobQueue(runtime, queue);
    }

    /** Returns the API for half messages, which are published only if a local transaction commits. */
    public HalfMessages halfMessages() {
        return new HalfMessages(runtime);
    }

    /** Returns the API for filling new topics with records at their original offsets. */
    public Loads loads() {
        return new Loads(runtime);
    }

    /** Returns the API for managing delayed records and schedules. */
    public Schedules schedules() {
        return new Schedules(runtime);
    }

    /** Returns a builder for a consumer of the named queue. */
    public QueueConsumer.Builder queueConsumer(String queue) {
        return new QueueConsumer.Builder(runtime, queue);
    }

    /** Ties names to the objects that have them now, so that a later change cannot reach their successors. */
    public Pins pins() {
        return new Pins(runtime);
    }

    /**
     * Lets the brokers check a change without making it. The change gets a client of its own, on which every request that would change the
     * cluster fails with DRY_RUN_PASSED once it has passed the brokers' checks, or with UNSUPPORTED_VERSION if it has no dry run. Each
     * request is checked against the cluster's present state. Repeating the call is safe.
     *
     * <pre>{@code
     * client.dryRun(timeout, dry -> dry.admin().deleteTopic("logs"));
     * }</pre>
     *
     * @param timeout for reaching a broker
     * @param change must use only the client that it is given
     * @return false, without running the change, if the cluster's feature level is below 4
     * @throws GqException whatever the change throws, except DRY_RUN_PASSED
     */
    public boolean dryRun(Duration timeout, java.util.function.Consumer<GqClient> change) {
        int level = runtime.metadata()
                .anyBroker()
                .await(BrokerGrpc.getHelloMethod(), HelloRequest.getDefaultInstance(), timeout)
                .getFeatureLevel();
        if (level < Feature.DRY_RUNS.level()) {
            return false;
        }
        try (GqClient dry = new GqClient(runtime.dryRun())) {
            change.accept(dry);
        } catch (GqException e) {
            if (e.code() != ErrorCode.DRY_RUN_PASSED) {
                throw e;
            }
        }
        return true;
    }

    /**
     * Explains why this client has never reached a broker, for example a refused connection, an unknown host or a TLS
     * mismatch. This is a diagnostic only: pending calls keep retrying.
     *
     * @return the cause, or empty if a broker has responded or the first attempt at an address is still in progress
     */
    public Optional<GqException> unreachable() {
        return runtime.connections().unreachable();
    }

    /** Closes the producers and consumers of this client that are still open, and then its connections. */
    @Override
    public void close() {
        runtime.close();
    }

    /** Configures and creates a client. */
    public static final class Builder {
        private List<BrokerAddress> bootstrap = List.of();
        private Optional<String> clusterId = Optional.empty();
        private String clientName = "gq-java";
        private Duration requestTimeout = Duration.ofSeconds(2);
        private Duration connectTimeout = Duration.ofSeconds(2);
        private Duration metadataMaxAge = Duration.ofSeconds(60);
        private Optional<ClientTls> tls = Optional.empty();
        private @Nullable Credentials credentials;
        private @Nullable RecordInterceptor interceptor;

        private Builder() {}

        /** Sets the brokers to contact first, as {@code host:port,host:port,...}. */
        public Builder bootstrap(String addresses) {
            bootstrap = BrokerAddress.parseList(addresses);
            return this;
        }

        /** Sets the brokers to contact first. */
        public Builder bootstrap(List<BrokerAddress> addresses) {
            bootstrap = List.copyOf(addresses);
            return this;
        }

        /** Rejects brokers of any other cluster. By default the first broker to respond determines the cluster. */
        public Builder clusterId(String id) {
            clusterId = Optional.of(id);
            return this;
        }

        /** Sets the name that the client reports to brokers. The default is {@code gq-java}. */
        public Builder clientName(String name) {
            clientName = name;
            return this;
        }

        /**
         * Sets how long to wait for a response before treating a broker as unresponsive. The default is 2 s. A producer waits up to eight
         * times as long for a broker that has just acknowledged slowly.
         */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = timeout;
            return this;
        }

        /**
         * Sets the time limit for opening a connection, including the handshake. The default is 2 s. Until a process has reached its
         * first broker, the time in which it is busy does not count, up to five times the limit.
         */
        public Builder connectTimeout(Duration timeout) {
            connectTimeout = timeout;
            return this;
        }

        /** Sets the age at which cluster metadata is refreshed. The default is 60 s. */
        public Builder metadataMaxAge(Duration age) {
            metadataMaxAge = age;
            return this;
        }

        /** Enables TLS for all connections. The default is plaintext. */
        public Builder tls(ClientTls settings) {
            tls = Optional.of(settings);
            return this;
        }

        /** Logs in with a password or token. By default the client is anonymous, or identified by its certificate. */
        public Builder credentials(Credentials login) {
            credentials = login;
            return this;
        }

        /** Sets an observer of sent and processed records, such as tracing. By default there is none. */
        public Builder interceptor(RecordInterceptor observer) {
            interceptor = observer;
            return this;
        }

        /**
         * Creates the client without connecting to a broker.
         *
         * @throws GqException INVALID_CONFIG if the files given to {@link #tls} are unreadable or invalid
         */
        public GqClient build() {
            ClientConfig defaults = ClientConfig.of(bootstrap);
            ClientConfig config = new ClientConfig(
                    bootstrap,
                    clientName,
                    clusterId,
                    connectTimeout,
                    requestTimeout,
                    metadataMaxAge,
                    defaults.keepAlive(),
                    defaults.retryBackoff(),
                    defaults.retryBackoffMax(),
                    tls);
            ClientRuntime.Outside outside = new ClientRuntime.Outside(
                    InstantSource.system(),
                    System::nanoTime,
                    new Random(),
                    Builder::daemons,
                    TimeUnit.NANOSECONDS::sleep);
            return new GqClient(new ClientRuntime(
                    config,
                    outside,
                    interceptor,
                    credentials == null ? null : new ClientLogin(credentials, new SecureRandom(), outside)));
        }

        private static ThreadFactory daemons(String name) {
            return task -> {
                Thread thread = new Thread(task, name);
                thread.setDaemon(true);
                return thread;
            };
        }
    }
}
