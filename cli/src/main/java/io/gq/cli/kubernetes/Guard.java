package io.gq.cli.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Replaces outdated pods and keeps their state labels current. It stores nothing, and several can run at a time. */
final class Guard {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private interface Duty {
        /** Returns a line for the log. */
        String perform(BrokerSet set) throws IOException, InterruptedException;
    }

    private final KubernetesApi api;
    private final String name;
    private final BrokerStates states;
    private final Consumer<String> log;

    Guard(KubernetesApi api, String name, BrokerStates states, Consumer<String> log) {
        this.api = api;
        this.name = name;
        this.states = states;
        this.log = log;
    }

    /** Runs until a duty fails unexpectedly. Each duty has a thread, so that unresponsive brokers do not delay their own repair. */
    void run() {
        CompletableFuture.anyOf(start("rollout", this::roll), start("states", this::label))
                .join();
    }

    private CompletableFuture<Void> start(String thread, Duty duty) {
        return CompletableFuture.runAsync(() -> repeat(duty), task -> new Thread(task, thread).start());
    }

    private void repeat(Duty duty) {
        String logged = "";
        try {
            while (true) {
                String outcome = attempt(duty);
                if (!outcome.equals(logged)) {
                    log.accept(outcome);
                    logged = outcome;
                }
                Thread.sleep(INTERVAL.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String attempt(Duty duty) throws InterruptedException {
        try {
            Optional<BrokerSet> set = api.brokers(name);
            return set.isPresent() ? duty.perform(set.get()) : "The StatefulSet " + name + " does not exist.";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String roll(BrokerSet set) throws IOException, InterruptedException {
        Rollout.Step step = Rollout.next(set);
        if (step instanceof Rollout.Evict evict) {
            api.evict(evict.pod());
            return "Evicted the outdated pod " + evict.pod().name() + ".";
        }
        if (step instanceof Rollout.Delete delete) {
            for (BrokerPod pod : delete.pods()) {
                api.delete(pod);
            }
            return "Deleted the outdated pods "
                    + delete.pods().stream().map(BrokerPod::name).toList() + ".";
        }
        return ((Rollout.Wait) step).reason();
    }

    private String label(BrokerSet set) throws IOException, InterruptedException {
        api.labelMembers(set);
        return "Brokers: "
                + states.publish(set).brokers().stream()
                        .map(broker -> broker.node() + " " + broker.state())
                        .toList();
    }
}
