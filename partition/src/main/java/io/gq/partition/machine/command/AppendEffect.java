package io.gq.partition.machine.command;

import io.gq.partition.state.content.Contents;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.half.HalfChange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.table.Encoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What an append changes in a feature's table, in the same entry as its records. The leader has checked it, because an append cannot be
 * rejected. Each effect wraps a value of the feature, which therefore needs no knowledge of commands.
 */
public sealed interface AppendEffect {

    /** In the order in which replicas apply them. That order is part of an entry's meaning and must never change. */
    enum Kind {
        DELAY,
        WAITS,
        HALF,
        ROUTE,
        CONTENTS,
        IDS,
        QUEUE;

        /** Whether it needs feature level 3. */
        boolean level3() {
            return this != WAITS && this != CONTENTS;
        }
    }

    Kind kind();

    /** Whether it equals the absence of an effect of its kind. */
    default boolean isEmpty() {
        return false;
    }

    /** Returns the effects that an entry has to carry, in the order of their kinds. Those of one kind keep their order. */
    static List<AppendEffect> ordered(List<AppendEffect> effects) {
        if (effects.isEmpty()) {
            return List.of();
        }
        List<AppendEffect> kept = new ArrayList<>(effects);
        kept.removeIf(AppendEffect::isEmpty);
        kept.sort(Comparator.comparing(AppendEffect::kind));
        // An expiry time without contents is written only if delays need the same form.
        boolean onlyExpiry = kept.size() == 1
                && kept.get(0) instanceof Level2Contents only
                && only.contents().isEmpty();
        return kept.isEmpty() || onlyExpiry ? List.of() : List.copyOf(kept);
    }

    /** An effect that a feature passes to the appender with a batch. The appender derives the others for the entry as a whole. */
    sealed interface OfBatch extends AppendEffect {

        /** Returns the effect for a batch that is appended at this offset. */
        OfBatch at(long offset);

        /** About how many bytes of the command it takes. */
        int commandBytes();

        /** Whether it still holds if deduplication removes the batch's records. */
        default boolean allowsEmptying() {
            return isEmpty();
        }
    }

    /** Changes the delay index. */
    record Delay(DelayChanges changes) implements OfBatch {
        @Override
        public Kind kind() {
            return Kind.DELAY;
        }

        @Override
        public Delay at(long offset) {
            return new Delay(changes.assigned(offset));
        }

        @Override
        public int commandBytes() {
            return changes.encode(new Encoder()).size();
        }
    }

    /** Starts or ends the wait of batches with delayed records. */
    record Waits(Delays delays) implements OfBatch {
        /** The command bytes that are reserved for each such batch. */
        public static final int BATCH_BYTES = 30;

        @Override
        public Kind kind() {
            return Kind.WAITS;
        }

        @Override
        public boolean isEmpty() {
            return delays.isEmpty();
        }

        @Override
        public Waits at(long offset) {
            return this;
        }

        @Override
        public int commandBytes() {
            return (delays.ended().size() + delays.begun().size()) * BATCH_BYTES;
        }
    }

    /** Prepares or decides a half message. */
    record Half(HalfChange change) implements OfBatch {
        @Override
        public Kind kind() {
            return Kind.HALF;
        }

        @Override
        public Half at(long offset) {
            return new Half(change.at(offset));
        }

        @Override
        public int commandBytes() {
            return change.encode(new Encoder()).size();
        }
    }

    /** Moves the mark of the route that copied the batch here. */
    record Route(RouteMark mark) implements OfBatch {
        @Override
        public Kind kind() {
            return Kind.ROUTE;
        }

        @Override
        public Route at(long offset) {
            return this;
        }

        @Override
        public int commandBytes() {
            return RouteMark.BYTES;
        }

        @Override
        public boolean allowsEmptying() {
            return true;
        }
    }

    /** Remembers the entry's contents for deduplication at feature level 2. At most one per entry. */
    record Level2Contents(Contents contents) implements AppendEffect {
        @Override
        public Kind kind() {
            return Kind.CONTENTS;
        }

        @Override
        public boolean isEmpty() {
            return contents.equals(Contents.NONE);
        }
    }

    /** Remembers the entry's identities and the offsets that queues skip. At most one per entry. */
    record Ids(IdChanges changes) implements AppendEffect {
        @Override
        public Kind kind() {
            return Kind.IDS;
        }

        @Override
        public boolean isEmpty() {
            return changes.isEmpty();
        }
    }

    /** Runs the steps of a queue once the records are appended. */
    record Queue(QueueCommand command) implements AppendEffect {
        @Override
        public Kind kind() {
            return Kind.QUEUE;
        }
    }
}
