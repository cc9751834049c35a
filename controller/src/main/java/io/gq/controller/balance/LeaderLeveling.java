package io.gq.controller.balance;

import io.gq.controller.balance.Layout.Group;
import io.gq.controller.balance.Layout.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Evens out preferred leaders by reordering replicas, which copies nothing. If two brokers share no partition, a leadership passes from
 * one to the other along a chain of brokers that do.
 */
final class LeaderLeveling {

    private final List<Host> hosts;
    private final int[] leaders;
    /** For each broker, the partitions that it could hand to each other broker. Outdated entries are dropped when they are met. */
    private final List<Map<Host, Deque<Group>>> offers = new ArrayList<>();

    LeaderLeveling(Layout layout) {
        hosts = layout.hosts;
        leaders = new int[hosts.size()];
        hosts.forEach(host -> offers.add(new LinkedHashMap<>()));
        // Mixing the topics keeps the first one from supplying all the changes.
        layout.groups.stream()
                .sorted(Comparator.comparingDouble(group -> group.position))
                .forEach(this::register);
    }

    void run() {
        List<Host> sources = new ArrayList<>(hosts.stream().filter(Host::gives).toList());
        while (!sources.isEmpty()) {
            Host from = Collections.max(sources, Comparator.comparingInt(host -> leaders[host.index]));
            if (!relieve(from)) {
                sources.remove(from);
            }
        }
    }

    /** Searches breadth-first for the broker with the fewest leaders. */
    private boolean relieve(Host from) {
        int fewest = hosts.stream()
                .filter(Host::takes)
                .mapToInt(host -> leaders[host.index])
                .min()
                .orElse(0);
        Group[] reachedBy = new Group[hosts.size()];
        Deque<Host> frontier = new ArrayDeque<>(List.of(from));
        Host best = from;
        while (!frontier.isEmpty() && leaders[best.index] > fewest) {
            Host giver = frontier.remove();
            for (Map.Entry<Host, Deque<Group>> offer : offers.get(giver.index).entrySet()) {
                Host taker = offer.getKey();
                if (taker != from && reachedBy[taker.index] == null && hasCurrent(offer.getValue(), giver)) {
                    reachedBy[taker.index] = offer.getValue().element();
                    frontier.add(taker);
                    best = leaders[taker.index] < leaders[best.index] ? taker : best;
                }
            }
        }
        if (leaders[from.index] - leaders[best.index] < 2) {
            return false;
        }
        Host taker = best;
        while (taker != from) {
            Group group = reachedBy[taker.index];
            Host giver = group.hosts.get(0);
            Collections.swap(group.hosts, 0, group.hosts.indexOf(taker));
            leaders[giver.index]--;
            register(group);
            taker = giver;
        }
        return true;
    }

    private static boolean hasCurrent(Deque<Group> offered, Host leader) {
        while (!offered.isEmpty() && offered.element().hosts.get(0) != leader) {
            offered.remove();
        }
        return !offered.isEmpty();
    }

    private void register(Group group) {
        Host leader = group.hosts.get(0);
        leaders[leader.index]++;
        for (Host other : group.hosts) {
            if (other != leader && other.takes() && group.partition.movable()) {
                offers.get(leader.index)
                        .computeIfAbsent(other, host -> new ArrayDeque<>())
                        .add(group);
            }
        }
    }
}
