package io.gq.spring;

import io.gq.client.BrokerAddress;
import io.gq.core.Tags;
import io.gq.core.record.BrokerHeaders;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.StringUtils;

/**
 * The starter's settings. They are named so that the CLI's environment variables, such as GQ_BOOTSTRAP, bind to them.
 *
 * @param bootstrap Brokers to contact first, each as host:port. The default is 127.0.0.1, with the ports 9092 to 9094.
 * @param tls TLS settings.
 * @param token API token. It takes precedence over every other login.
 * @param tokenFile File with a token or JWT, which is read again when it changes. It takes precedence over gq.oauth and a password.
 * @param oauth Login with OAuth's client-credentials grant. It takes precedence over a password.
 * @param user User to log in as, with a password or a password file.
 * @param password Password of the user.
 * @param passwordFile File that contains the password of the user.
 * @param queue Queue of the template, and of handlers that name none.
 * @param createQueues Whether to create a missing queue, with 6 partitions.
 * @param callTimeout How long a call of the template keeps retrying while the cluster is unavailable.
 * @param worker Settings of all workers.
 * @param queues Worker settings by queue name, which override those of gq.worker.
 */
@ConfigurationProperties(prefix = "gq", ignoreUnknownFields = false)
public record GqProperties(
        @DefaultValue List<String> bootstrap,
        @DefaultValue Tls tls,
        @Nullable String token,
        @Nullable Path tokenFile,
        @DefaultValue Oauth oauth,
        @Nullable String user,
        @Nullable String password,
        @Nullable Path passwordFile,
        @DefaultValue("jobs") String queue,
        @DefaultValue("true") boolean createQueues,

        @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS)
        Duration callTimeout,

        @DefaultValue Worker worker,
        @DefaultValue Map<String, QueueWorker> queues) {

    private static final List<String> LOCAL_CLUSTER = List.of("127.0.0.1:9092", "127.0.0.1:9093", "127.0.0.1:9094");
    private static final int JOBS_MAX = 10_000;
    private static final Duration TIME_MAX = Duration.ofMillis(BrokerHeaders.TIME_MS_MAX);

    public GqProperties {
        bootstrap = bootstrap.isEmpty() ? LOCAL_CLUSTER : List.copyOf(bootstrap);
        var unused = BrokerAddress.parseList(String.join(",", bootstrap));
        queues = Map.copyOf(queues);
        JobQueues.checkName("gq.queue", queue);
        queues.keySet().forEach(name -> JobQueues.checkName("gq.queues", name));
        checkTime("gq.call-timeout", callTimeout, Duration.ofMillis(1));
        int passwords = (StringUtils.hasLength(password) ? 1 : 0) + (passwordFile == null ? 0 : 1);
        boolean usesToken = StringUtils.hasLength(token) || tokenFile != null || oauth.active();
        if (!usesToken && passwords != (StringUtils.hasLength(user) ? 1 : 0)) {
            throw new IllegalArgumentException(
                    "To log in with a password, set gq.user and either gq.password or gq.password-file.");
        }
    }

    /**
     * The files are in PEM format.
     *
     * @param enabled Whether to use TLS. By default it is used if a file is set.
     * @param ca Certificate authorities to trust. The default, and the value system, select the system's trust store.
     * @param cert Client certificate for mutual TLS.
     * @param key PKCS#8 private key of the client certificate.
     */
    public record Tls(
            @Nullable Boolean enabled,
            @Nullable Path ca,
            @Nullable Path cert,
            @Nullable Path key) {

        public Tls {
            if ((cert == null) != (key == null)) {
                throw new IllegalArgumentException("Set both gq.tls.cert and gq.tls.key, or neither.");
            }
        }

        boolean active() {
            return enabled == null ? ca != null || cert != null : enabled;
        }
    }

    /**
     * The client obtains JWTs from an identity provider, and refreshes them before they expire.
     *
     * @param tokenUrl Token endpoint of the identity provider. It needs https, except on loopback.
     * @param clientId Client id at the identity provider.
     * @param clientSecret Secret of that client.
     * @param parameters Further fields of the token request, such as scope, audience or resource.
     * @param ca PEM file with certificate authorities that verify the provider, in addition to the system's trust store.
     */
    public record Oauth(
            @DefaultValue("") String tokenUrl,
            @DefaultValue("") String clientId,
            @DefaultValue("") String clientSecret,
            @DefaultValue Map<String, String> parameters,
            @Nullable Path ca) {

        public Oauth {
            parameters = Map.copyOf(parameters);
            List<String> required = List.of(tokenUrl, clientId, clientSecret);
            boolean requested =
                    required.stream().anyMatch(StringUtils::hasLength) || !parameters.isEmpty() || ca != null;
            if (requested && required.contains("")) {
                throw new IllegalArgumentException(
                        "To log in with OAuth, set gq.oauth.token-url, gq.oauth.client-id and gq.oauth.client-secret.");
            }
        }

        boolean active() {
            return !tokenUrl.isEmpty();
        }

        /** Leaves out the secret. */
        @Override
        public String toString() {
            return "Oauth[clientId=" + clientId + "]";
        }
    }

    /**
     * Each queue that has a handler gets one worker.
     *
     * @param enabled Whether to run jobs. Turn it off in instances that only enqueue.
     * @param concurrency How many jobs of each queue run at a time.
     * @param prefetch How many jobs may wait for a free thread; 0 turns prefetch off. By default it adapts to the handlers' speed.
     * @param timeout Time after which an attempt fails, unless the job has its own timeout; 0 for none.
     * @param tags Capabilities of this instance, such as gpu. It then also receives the jobs that require them.
     * @param drainTimeout How long a shutdown waits for running jobs before it interrupts them.
     */
    public record Worker(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("8") int concurrency,
            @Nullable Integer prefetch,

            @DefaultValue("0s") @DurationUnit(ChronoUnit.SECONDS)
            Duration timeout,

            @DefaultValue List<String> tags,

            @DefaultValue("25s") @DurationUnit(ChronoUnit.SECONDS)
            Duration drainTimeout) {

        public Worker {
            checkWorker(concurrency, prefetch, timeout, tags);
            checkTime("drain-timeout", drainTimeout, Duration.ZERO);
            tags = List.copyOf(tags);
        }
    }

    /**
     * A setting that is absent has the value of {@link Worker}.
     *
     * @param enabled Whether to run this queue's jobs.
     * @param concurrency How many of this queue's jobs run at a time.
     * @param prefetch How many jobs may wait for a free thread; 0 turns prefetch off.
     * @param timeout Time after which an attempt fails, unless the job has its own timeout; 0 for none.
     * @param tags Capabilities of this instance for this queue.
     */
    public record QueueWorker(
            @Nullable Boolean enabled,
            @Nullable Integer concurrency,
            @Nullable Integer prefetch,
            @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration timeout,
            @Nullable List<String> tags) {

        public QueueWorker {
            checkWorker(concurrency, prefetch, timeout, tags);
        }
    }

    /** Returns the settings that are in effect for a queue's worker. */
    Worker workerOf(String name) {
        QueueWorker own = queues.get(name);
        return own == null
                ? worker
                : new Worker(
                        Objects.requireNonNullElse(own.enabled(), worker.enabled()),
                        Objects.requireNonNullElse(own.concurrency(), worker.concurrency()),
                        own.prefetch() == null ? worker.prefetch() : own.prefetch(),
                        Objects.requireNonNullElse(own.timeout(), worker.timeout()),
                        Objects.requireNonNullElse(own.tags(), worker.tags()),
                        worker.drainTimeout());
    }

    /** Leaves out the credentials. */
    @Override
    public String toString() {
        return "GqProperties[bootstrap=" + bootstrap + ", queue=" + queue + "]";
    }

    private static void checkWorker(
            @Nullable Integer concurrency,
            @Nullable Integer prefetch,
            @Nullable Duration timeout,
            @Nullable List<String> tags) {
        if (concurrency != null && (concurrency < 1 || concurrency > JOBS_MAX)) {
            throw new IllegalArgumentException("concurrency: " + concurrency + " (expected: 1 to " + JOBS_MAX + ")");
        }
        if (prefetch != null && (prefetch < 0 || prefetch > JOBS_MAX)) {
            throw new IllegalArgumentException("prefetch: " + prefetch + " (expected: 0 to " + JOBS_MAX + ")");
        }
        if (timeout != null) {
            checkTime("timeout", timeout, Duration.ZERO);
        }
        if (tags != null) {
            var unused = Tags.text(tags);
        }
    }

    private static void checkTime(String name, Duration time, Duration min) {
        if (time.compareTo(min) < 0 || time.compareTo(TIME_MAX) > 0) {
            throw new IllegalArgumentException(name + ": " + time + " (expected: " + min.toMillis() + " ms to a year)");
        }
    }
}
