package io.gq.simulation.workload.workflows;

import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * What the handler of a job does. It is the job's payload, so a worker needs nothing else to run it, also in a restored queue.
 *
 * @param seed decides the operations
 */
record Program(Role role, long seed) {

    /** No run lasts this long, so only a signal ends the wait. */
    static final long ENDLESS_MS = Duration.ofDays(300).toMillis();

    enum Role {
        ROOT(6),
        CHILD(3),
        GRANDCHILD(2),
        DEBOUNCED(2),
        /** Stores a step, and then waits endlessly for a signal. */
        SENTINEL(0);

        private final int operationsMax;

        Role(int operationsMax) {
            this.operationsMax = operationsMax;
        }
    }

    enum Action {
        STEP,
        /** Writes a checkpoint several times. */
        LOOP,
        SLEEP,
        WAIT,
        CHILDREN,
        /** Fails permanently, unless the job has been retried. */
        DIE
    }

    /**
     * @param timeMs of a sleep or wait
     * @param concurrent whether the next operation starts even if this one has to wait
     */
    record Operation(Action action, String name, long timeMs, boolean concurrent, List<Program> children) {}

    static Program parse(String payload) {
        String[] parts = payload.split(":", 2);
        return new Program(Role.valueOf(parts[0]), Long.parseLong(parts[1]));
    }

    String payload() {
        return role + ":" + seed;
    }

    List<Operation> operations() {
        if (role == Role.SENTINEL) {
            return List.of(
                    new Operation(Action.STEP, "a", 0, false, List.of()),
                    new Operation(Action.WAIT, "a", ENDLESS_MS, false, List.of()));
        }
        RandomGenerator random = new SplittableRandom(seed);
        List<Operation> operations = new ArrayList<>();
        for (int left = Draw.between(random, 0, role.operationsMax); left > 0; left--) {
            Action action = action(random);
            // Operations of different kinds share names, because the kind is part of a step's identity.
            long earlier =
                    operations.stream().filter(one -> one.action == action).count();
            boolean waits = action == Action.SLEEP || action == Action.WAIT;
            operations.add(new Operation(
                    action,
                    Character.toString('a' + (int) earlier),
                    waits ? timeMs(action, random) : 0,
                    (waits || action == Action.CHILDREN) && Draw.oneIn(random, 5),
                    action == Action.CHILDREN ? children(random) : List.of()));
        }
        return operations;
    }

    List<Operation> operations(Action action) {
        return operations().stream().filter(one -> one.action == action).toList();
    }

    private Action action(RandomGenerator random) {
        Action action = Draw.oneOf(random, List.of(Action.values()));
        boolean omitted = switch (action) {
            case CHILDREN -> role != Role.ROOT && role != Role.CHILD;
            case DIE -> random.nextBoolean();
            default -> false;
        };
        return omitted ? Action.STEP : action;
    }

    /** The longer times outlast the ten seconds after which the broker copies a waiting job's record. */
    private long timeMs(Action action, RandomGenerator random) {
        return switch (random.nextInt(role == Role.ROOT ? 8 : 5)) {
            case 0 -> 0;
            case 5 -> Draw.between(random, 12_000, 30_000);
            case 6, 7 -> action == Action.WAIT ? ENDLESS_MS : Draw.between(random, 12_000, 30_000);
            default -> Draw.between(random, 1, 4_000);
        };
    }

    private List<Program> children(RandomGenerator random) {
        List<Program> children = new ArrayList<>();
        for (int left = Draw.between(random, 0, 3); left > 0; left--) {
            children.add(new Program(role == Role.ROOT ? Role.CHILD : Role.GRANDCHILD, random.nextInt(1 << 30)));
        }
        return children;
    }
}
