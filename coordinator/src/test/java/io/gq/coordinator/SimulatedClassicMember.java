package io.gq.coordinator;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService.Join;
import io.gq.core.service.ClassicGroupService.Joined;
import io.gq.core.service.ClassicGroupService.Joiner;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.ClassicGroupService.Protocol;
import io.gq.core.service.GroupService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A consumer with Kafka's classic protocol: it gives everything up when the group rebalances, joins, and if it leads deals partitions out in turn. */
final class SimulatedClassicMember {

    static final int PARTITIONS = 8;
    static final Duration SESSION = Duration.ofSeconds(10);
    static final Duration REBALANCE = Duration.ofSeconds(20);

    final String name;
    final Set<Integer> reading = new TreeSet<>();
    private final SimulatedShard shard;
    private final String instance;
    private final List<String> protocols;
    private String id = "";
    private int generation;
    private @Nullable Joined joined;
    private boolean gone;
    private boolean rejoins = true;
    private boolean assigns = true;
    private CompletableFuture<?> call = new CompletableFuture<>();

    SimulatedClassicMember(SimulatedShard shard, String name, String instance, String... protocols) {
        this.shard = shard;
        this.name = name;
        this.instance = instance;
        this.protocols = List.of(protocols);
        join();
    }

    String id() {
        return id;
    }

    int generation() {
        return generation;
    }

    /** The last answer to its joining. */
    Joined joined() {
        return Objects.requireNonNull(joined);
    }

    boolean leads() {
        return joined != null && joined.leader().equals(id);
    }

    Membership membership() {
        return new Membership("g", id, instance, generation);
    }

    /** The process is killed: the broker sees the connection break. */
    void kill() {
        gone = true;
        call.cancel(false);
    }

    /** The process stands still, and its connections stay open. */
    void freeze() {
        gone = true;
    }

    void leave() {
        gone = true;
        CompletableFuture<Void> unused = shard.leader().leave("g", id);
    }

    /** It is there, and does not care for the group. */
    void stopRejoining() {
        rejoins = false;
    }

    /** It never comes to an end with assigning. */
    void stopAssigning() {
        assigns = false;
    }

    void join() {
        ask(
                () -> shard.leader()
                        .join(new Join(
                                "g",
                                id,
                                instance,
                                new GroupService.Consumer(name, "host", ""),
                                SESSION,
                                REBALANCE,
                                "consumer",
                                protocols.stream()
                                        .map(protocol -> new Protocol(protocol, bytes(name + " by " + protocol)))
                                        .toList())),
                answer -> {
                    joined = answer;
                    id = answer.member();
                    generation = answer.generation();
                    if (assigns || !leads()) {
                        sync();
                    } else {
                        shard.scheduler.after(Duration.ofSeconds(1), this::beat);
                    }
                });
    }

    private void sync() {
        ask(
                () -> shard.leader().sync(membership(), "", "", leads() ? assignments(joined().members()) : Map.of()),
                answer -> {
                    reading.addAll(partitions(answer));
                    shard.scheduler.after(Duration.ofSeconds(1), this::beat);
                });
    }

    /** A byte each. */
    static Set<Integer> partitions(ByteBuffer assignment) {
        Set<Integer> partitions = new TreeSet<>();
        for (int i = assignment.position(); i < assignment.limit(); i++) {
            partitions.add((int) assignment.get(i));
        }
        return partitions;
    }

    static Map<String, ByteBuffer> assignments(List<Joiner> members) {
        List<String> ids = members.stream()
                .sorted(Comparator.comparing(member -> text(member.metadata())))
                .map(Joiner::member)
                .toList();
        Map<String, ByteBuffer> assignments = new HashMap<>();
        for (int i = 0; i < ids.size(); i++) {
            ByteBuffer partitions = ByteBuffer.allocate(PARTITIONS);
            for (int partition = i; partition < PARTITIONS; partition += ids.size()) {
                partitions.put((byte) partition);
            }
            assignments.put(ids.get(i), partitions.flip());
        }
        return assignments;
    }

    private void beat() {
        ask(
                () -> {
                    shard.leader().heartbeat(membership());
                    return CompletableFuture.completedFuture(true);
                },
                fine -> shard.scheduler.after(Duration.ofSeconds(1), this::beat));
    }

    private <T> void ask(Supplier<CompletableFuture<T>> question, Consumer<T> next) {
        if (gone) {
            return;
        }
        CompletableFuture<T> answer;
        try {
            answer = question.get();
        } catch (BrokerException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        call = answer;
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> {
            if (gone) {
                return;
            }
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause == null) {
                next.accept(value);
            } else if (cause instanceof BrokerException refused) {
                refused(refused.code(), () -> ask(question, next));
            } else {
                throw new AssertionError(cause);
            }
        });
    }

    private void refused(ErrorCode code, Runnable again) {
        switch (code) {
            case UNKNOWN_MEMBER, STALE_GENERATION, REBALANCE_IN_PROGRESS -> {
                if (code == ErrorCode.REBALANCE_IN_PROGRESS && !rejoins) {
                    shard.scheduler.after(Duration.ofSeconds(1), this::beat);
                    return;
                }
                id = code == ErrorCode.UNKNOWN_MEMBER ? "" : id;
                reading.clear();
                shard.scheduler.after(Duration.ofMillis(20), this::join);
            }
            case NOT_LEADER, OUTCOME_UNKNOWN -> shard.scheduler.after(Duration.ofMillis(100), again);
            case MEMBER_FENCED -> gone = true;
            default -> throw new AssertionError(code);
        }
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
