package io.gq.simulation.workload.routes;

import io.gq.proto.v1.RouteRule;
import io.gq.proto.v1.RouteSpec;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.world.Draw;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * One definition of the route, together with a model of where it sends a record.
 *
 * @param threshold records whose JSON field {@code n} is at least this go to {@link #LARGE}
 */
record Rules(int threshold, boolean allMatches, boolean withDefault) {

    static final String SOURCE = "routes";
    static final String URGENT = "routes-urgent";
    static final String LARGE = "routes-large";
    static final String DEAD = "routes-dead";

    /** The {@code max_message_size} of {@link #LARGE}, which turns padded records into dead letters. */
    static final int LARGE_BYTES_MAX = 1_024;

    private static final int N_MAX = 100;

    static Rules draw(RandomGenerator random) {
        return new Rules(Draw.between(random, 20, 80), random.nextBoolean(), random.nextBoolean());
    }

    static NewRecord record(RandomGenerator random, String id) {
        String value = "{\"id\":\"" + id + "\",\"n\":" + random.nextInt(N_MAX) + "}";
        NewRecord record = NewRecord.of(
                        random.nextBoolean() ? null : "key-" + random.nextInt(10), Draw.oneIn(random, 15) ? id : value)
                .with("kind", Draw.oneIn(random, 3) ? "urgent" : "plain");
        return Draw.oneIn(random, 12) ? record.with("oversized", true).padded(2 * LARGE_BYTES_MAX) : record;
    }

    RouteSpec spec() {
        return RouteSpec.newBuilder()
                .setSource(SOURCE)
                .addRules(RouteRule.newBuilder()
                        .setCondition("header:kind = urgent")
                        .setTarget(URGENT))
                .addRules(RouteRule.newBuilder()
                        .setCondition("json:/n >= " + threshold)
                        .setTarget(LARGE))
                .setAllMatches(allMatches)
                .setDefaultTarget(withDefault ? URGENT : "")
                .setDeadLetterTopic(DEAD)
                .build();
    }

    /** The topics that receive the record, including the dead-letter topic. */
    Set<String> targets(StoredRecord record) {
        Set<String> targets = new TreeSet<>();
        if (record.header("kind").equals("urgent")) {
            targets.add(URGENT);
        }
        String value = record.value();
        boolean large = value.startsWith("{")
                && Integer.parseInt(value.substring(value.lastIndexOf(':') + 1, value.length() - 1)) >= threshold;
        if (large && (allMatches || targets.isEmpty())) {
            targets.add(record.headers().containsKey("oversized") ? DEAD : LARGE);
        }
        if (targets.isEmpty() && withDefault) {
            targets.add(URGENT);
        }
        return targets;
    }
}
