package io.gq.broker.scaling;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.peer.ReplicaClient;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.ClusterImage;
import io.gq.core.Feature;
import io.gq.core.time.Scheduler;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link VoterReconciler} and the {@link Rebalancer} while this broker leads the controller group. */
final class ScalingDuty {

    private static final Logger LOG = LoggerFactory.getLogger(ScalingDuty.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** @param executor runs the planner */
    public record Environment(
            Supplier<BrokerConfig> config,
            Supplier<Optional<GroupReplica>> replica,
            ImageHolder images,
            KnownRoster roster,
            ControllerProposals proposals,
            ControllerClient controller,
            ReplicaClient replicas,
            BrokerReports reports,
            Scheduler scheduler,
            Executor executor,
            LongSupplier nanoClock,
            BooleanSupplier stopping) {}

    private final Environment env;
    private @Nullable LeaderTerm leading;

    ScalingDuty(Environment env) {
        this.env = env;
    }

    public void start() {
        env.scheduler().every(INTERVAL, this::checkLeadership);
    }

    private synchronized void checkLeadership() {
        GroupReplica group = env.replica().get().orElse(null);
        if (group == null || !env.images().has(Feature.SCALING) || (leading != null && leading.isCurrent())) {
            return;
        }
        LeaderTerm term = new LeaderTerm(env, group, group.leadership().term());
        if (term.isCurrent()) {
            leading = term;
            VoterReconciler voters = new VoterReconciler(env, term);
            repeat(term, "voters", voters::step);
            repeat(term, "replicas", new Rebalancer(env, term, voters::isSettled)::step);
        }
    }

    /** @param step completes with whether it made progress, in which case the next one follows at once */
    private void repeat(LeaderTerm term, String name, Function<ClusterImage, CompletableFuture<Boolean>> step) {
        if (!term.isCurrent()) {
            return;
        }
        CompletableFuture<?> unused = CompletableFuture.completedFuture(
                        env.images().image())
                .thenComposeAsync(step, env.executor())
                .handle((progressed, failure) -> {
                    if (failure == null) {
                        return progressed ? Duration.ZERO : INTERVAL;
                    }
                    LOG.info("scaling step failed and will be retried task={} cause={}", name, failure.toString());
                    return RETRY_DELAY;
                })
                .thenAccept(delay -> env.scheduler().after(delay, () -> repeat(term, name, step)));
    }
}
