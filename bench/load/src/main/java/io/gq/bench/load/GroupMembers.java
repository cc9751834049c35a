package io.gq.bench.load;

import io.gq.bench.load.Driver.GroupConsumer;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Many consumer groups with nothing to read, as most are most of the time. What heartbeats cost the brokers shows in their own metrics; here it is
 * seen how soon all have their partitions, and how long a commit takes among them.
 */
final class GroupMembers {

    private static final Duration JOIN_MAX = Duration.ofMinutes(2);
    private static final Duration ROUND = Duration.ofSeconds(1);

    /** @param joined until every consumer had partitions */
    record Result(int groups, int members, Duration joined, Duration held, Percentiles commit) {

        Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("groups", groups);
            json.put("members", members);
            json.put("joined_s", joined.toMillis() / 1000.0);
            json.put("held_s", held.toMillis() / 1000.0);
            json.put("commit_ms", commit.json());
            return json;
        }

        String text() {
            return String.format(
                    Locale.ROOT,
                    "groups: %d with %d consumers each had their partitions after %.1f s, held for %.0f s%n"
                            + "commit: p50 %.2f ms, p99 %.2f ms, max %.2f ms%n",
                    groups,
                    members,
                    joined.toMillis() / 1000.0,
                    held.toMillis() / 1000.0,
                    commit.p50(),
                    commit.p99(),
                    commit.max());
        }
    }

    private GroupMembers() {}

    /** @throws LoadFailure where a consumer has no partition after two minutes */
    static Result hold(Driver driver, String topic, int groups, int members, Duration time, LoadWatcher watcher) {
        List<GroupConsumer> consumers = new ArrayList<>();
        try {
            long begin = System.nanoTime();
            for (int group = 1; group <= groups; group++) {
                for (int member = 1; member <= members; member++) {
                    consumers.add(driver.member(topic + "-" + group, topic));
                }
            }
            awaitPartitions(consumers, begin);
            Duration joined = Duration.ofNanos(System.nanoTime() - begin);
            watcher.opened();
            hold(time, watcher);
            watcher.closed();
            LatencyHistogram commits = new LatencyHistogram();
            for (GroupConsumer consumer : consumers) {
                long asked = System.nanoTime();
                consumer.commit();
                commits.record(System.nanoTime() - asked);
            }
            return new Result(groups, members, joined, time, LatencyHistogram.merged(List.of(commits)));
        } finally {
            consumers.forEach(GroupConsumer::close);
        }
    }

    private static void awaitPartitions(List<GroupConsumer> consumers, long begin) {
        while (true) {
            // all are asked each time: one that has too many gives some up only when it is
            long without = consumers.stream()
                    .filter(consumer -> consumer.partitions() == 0)
                    .count();
            if (without == 0) {
                return;
            }
            if (System.nanoTime() - begin > JOIN_MAX.toNanos()) {
                throw new LoadFailure(
                        "consumers without a partition: " + without + " of " + consumers.size(),
                        new BrokerException(
                                ErrorCode.TIMEOUT, "not all consumers joined within " + JOIN_MAX.toSeconds() + " s"));
            }
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    private static void hold(Duration time, LoadWatcher watcher) {
        long begin = System.nanoTime();
        long elapsed = 0;
        while (elapsed < time.toNanos()) {
            LockSupport.parkNanos(Math.min(time.toNanos() - elapsed, ROUND.toNanos()));
            elapsed = System.nanoTime() - begin;
            watcher.tick(new LoadWatcher.Progress(elapsed / 1e9, time.toMillis() / 1e3, false, 0, 0));
        }
    }
}
