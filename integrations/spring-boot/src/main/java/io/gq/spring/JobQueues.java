package io.gq.spring;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shares one {@link JobQueue} for each name, and creates the queues that are missing. Thread-safe. */
final class JobQueues implements QueueAccess, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JobQueues.class);
    private static final int PARTITIONS = 6;
    /** A deleted queue leaves its topic behind, which would go on accepting jobs that never run. */
    private static final Duration RECHECK = Duration.ofSeconds(10);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final InstantSource clock;
    private final GqClient client;
    private final GqProperties properties;
    private final Map<String, JobQueue> queues = new ConcurrentHashMap<>();
    private final Map<String, Instant> checked = new ConcurrentHashMap<>();

    JobQueues(InstantSource clock, GqClient client, GqProperties properties) {
        this.clock = clock;
        this.client = client;
        this.properties = properties;
    }

    static void checkName(String setting, String name) {
        if (!TopicName.isLegal(name)) {
            throw new IllegalArgumentException(
                    setting + ": '" + name + "' (expected: 1 to 249 characters of [a-zA-Z0-9._-])");
        }
    }

    @Override
    public JobQueue get(String name) {
        return queues.computeIfAbsent(name, key -> client.jobs(key).within(properties.callTimeout()));
    }

    @Override
    public JobQueue existing(String name) {
        Instant last = checked.get(name);
        boolean recent =
                last != null && Duration.between(last, clock.instant()).abs().compareTo(RECHECK) < 0;
        return recent ? get(name) : ensure(name);
    }

    /** Holds no lock, or callers would wait for each other's timeouts during an outage. Concurrent creation is safe. */
    JobQueue ensure(String name) {
        JobQueue queue = get(name);
        if (client.queues().within(properties.callTimeout()).find(name).isEmpty()) {
            checked.remove(name);
            create(queue, name);
        } else if (!checked.containsKey(name)) {
            queue.create(PARTITIONS); // only checks that the queue can hold jobs
        }
        checked.put(name, clock.instant());
        return queue;
    }

    /**
     * Contacts the leaders of a queue, or of another one in use if it does not exist. Unlike describing the cluster, this
     * needs no more permissions than enqueuing.
     *
     * @throws GqException if no broker accepts the request, or a partition has no leader
     */
    void probe(String name) {
        Queues cluster = client.queues().within(PROBE_TIMEOUT);
        Stream.concat(Stream.of(name), checked.keySet().stream().limit(1))
                .filter(candidate -> cluster.find(candidate).isPresent())
                .findFirst()
                .ifPresent(cluster::depth);
    }

    /** Looking up a job needs the same permissions as running one, which a worker would learn only after its start. */
    void checkReadable(String name) {
        try {
            var unused = get(name).within(PROBE_TIMEOUT).status(List.of("any"));
        } catch (GqException e) {
            if (e.code() == ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            // A worker can start while some partitions are unavailable.
        }
    }

    private void create(JobQueue queue, String name) {
        String missing = "Queue '" + name + "' does not exist, and ";
        String remedy = " Create it with: gq-admin create-queue " + name + " --jobs --partitions " + PARTITIONS;
        if (!properties.createQueues()) {
            throw new GqException(ErrorCode.UNKNOWN_QUEUE, missing + "gq.create-queues is false." + remedy);
        }
        try {
            queue.create(PARTITIONS);
        } catch (GqException e) {
            throw e.code() == ErrorCode.UNAUTHORIZED
                    ? new GqException(e.code(), missing + "this user may not create it, or may not see it." + remedy, e)
                    : e;
        }
        LOG.info("created missing job queue queue={} partitions={}", name, PARTITIONS);
    }

    @Override
    public void close() {
        queues.values().forEach(JobQueue::close);
    }
}
