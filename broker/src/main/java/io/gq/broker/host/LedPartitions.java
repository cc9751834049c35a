package io.gq.broker.host;

import io.gq.broker.metadata.ImageChange;
import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage;
import io.gq.core.GroupId;
import io.gq.core.time.Batches;
import io.gq.core.time.Scheduler;
import io.gq.partition.machine.LeadershipListener;
import io.gq.partition.machine.PartitionStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Opens, wakes and closes the duties of all features as this broker gains and loses the leadership of partitions. Thread-safe. */
public final class LedPartitions {

    /** Retries failed proposals, and bounds the harm of an event that woke no duty. */
    static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

    private final Duties.Environment env;
    private final List<Duties<?>> kinds = new CopyOnWriteArrayList<>();
    private final Batches<GroupId> changed;
    private ClusterImage image = ClusterImage.EMPTY; // used only by the listener

    /**
     * Must be created before the first replica opens.
     *
     * @param executor runs the duties, with as many threads as they need
     * @param rounds runs a short step after those that are queued, by which time a failover has changed more leaders
     */
    public LedPartitions(
            HostedPartitions hosted,
            ImageHolder images,
            Scheduler scheduler,
            Executor executor,
            Executor rounds,
            LongSupplier nanoClock) {
        long startedNs = nanoClock.getAsLong();
        env = new Duties.Environment(
                hosted, images, scheduler, executor, () -> (nanoClock.getAsLong() - startedNs) / 1_000_000);
        changed = new Batches<>(rounds, groups -> kinds.forEach(duties -> duties.wake(groups)));
        hosted.onAdded(this::watch);
        images.onImage(this::onImage);
        scheduler.every(SWEEP_INTERVAL, () -> kinds.forEach(Duties::wakeAll));
    }

    /** From now on, keeps a duty of this kind open in each partition that this broker leads. */
    public <D extends LeaderDuty> Duties<D> add(String name, Duties.Factory<D> factory) {
        Duties<D> duties = new Duties<>(name, factory, env);
        kinds.add(duties);
        duties.wakeAll();
        return duties;
    }

    /** Closes all duties, without waiting for them. */
    public void stop() {
        kinds.forEach(Duties::stop);
    }

    private void onImage(ClusterImage next) {
        Set<GroupId> concerned = new ImageChange(image, next).concerned();
        image = next;
        kinds.forEach(duties -> duties.metadataChanged(concerned));
    }

    private void watch(HostedPartition replica) {
        replica.watch(new LeadershipListener() {
            private boolean led;

            @Override
            public void leadershipChanged() {
                replica.waiters().wake(); // the reader of an idle partition may have to turn to another broker
                if (leadsOrLed()) {
                    changed.add(replica.id());
                }
            }

            private synchronized boolean leadsOrLed() {
                boolean before = led;
                led = replica.leaderTerm() != PartitionStateMachine.NOT_LEADING;
                return led || before;
            }

            @Override
            public void applied() {
                // An index, because an iterator would be allocated for every entry.
                for (int i = 0; i < kinds.size(); i++) {
                    kinds.get(i).applied(replica.id());
                }
            }
        });
    }
}
