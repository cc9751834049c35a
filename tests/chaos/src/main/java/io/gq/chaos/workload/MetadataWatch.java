package io.gq.chaos.workload;

import io.gq.chaos.check.MetadataVersionCheck;
import io.gq.chaos.check.MetadataVersionCheck.Sample;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Samples the metadata version of every broker. */
public final class MetadataWatch implements Workload {

    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final Workers workers = new Workers();

    /** @param topic any topic; naming one keeps the responses small */
    public MetadataWatch(ClusterFixture cluster, String topic) {
        for (FixtureBroker broker : cluster.brokers()) {
            BrokerPoll.start(
                    workers, "metadata-" + broker.node(), broker::connect, client -> sample(broker, client, topic));
        }
    }

    private void sample(FixtureBroker broker, RawClient client, String topic) {
        int start = broker.starts();
        long version = client.metadata(topic).getImageVersion();
        if (broker.starts() == start) {
            samples.add(new Sample(broker.node(), start, version));
        }
    }

    @Override
    public void stop() {
        workers.stop();
    }

    @Override
    public Report finish() {
        workers.join();
        List<Sample> all = List.copyOf(samples);
        long highest = all.stream().mapToLong(Sample::version).max().orElse(0);
        return new Report(
                MetadataVersionCheck.run(all).and(workers.doubts()),
                "metadata: " + all.size() + " samples, up to version " + highest,
                all);
    }

    @Override
    public void close() {
        workers.close();
    }
}
