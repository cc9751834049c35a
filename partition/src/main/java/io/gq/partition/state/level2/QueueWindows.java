package io.gq.partition.state.level2;

import io.gq.core.queue.Attempt;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.QueueHead;
import io.gq.partition.state.queue.QueueLayout;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.state.queue.ResultWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The fixed windows that keep a queue within the heap at feature level 2. Replicas of version 0.2.0 evict exactly the same results. */
public final class QueueWindows implements ResultWindow {

    private static final int RESULTS_MAX = 10_000;
    private static final int CHARACTERS_MAX = 4 << 20;
    private static final int CANCELLED_MAX = 200_000;
    private static final int OPEN_MAX = 100_000;
    private static final int LOOK_AHEAD_MAX = 10_000;

    private final NavigableMap<Long, Integer> sizes = new TreeMap<>();
    private int characters;

    /**
     * Returns how many records the leader may take from the backlog.
     *
     * @param demanded whether a worker is waiting for them
     */
    public static long backlogCapacity(QueueView queue, QueueLayout layout, boolean demanded) {
        QueueHead head = queue.head();
        long open = queue.leasedRecords()
                + head.count(Delivery.State.READY)
                + head.count(Delivery.State.WAITING)
                + head.count(Delivery.State.DEAD);
        int max = demanded ? OPEN_MAX : LOOK_AHEAD_MAX;
        // Reading the log costs the same for one record as for many, so an indexed queue waits until a tenth is free.
        return layout.indexed() && open > max / 10 * 9L ? 0 : Math.max(0, max - open);
    }

    @Override
    public void add(long offset, List<Attempt> history) {
        int size = history.stream()
                .mapToInt(attempt -> attempt.worker().length() + attempt.text().length())
                .sum();
        sizes.put(offset, size);
        characters += size;
    }

    @Override
    public List<Long> evict(long logStart, long next) {
        List<Long> evicted = new ArrayList<>();
        while (!sizes.isEmpty()
                && sizes.firstKey() < (sizes.size() > RESULTS_MAX || characters > CHARACTERS_MAX ? next : logStart)) {
            Map.Entry<Long, Integer> first = sizes.pollFirstEntry();
            characters -= first.getValue();
            evicted.add(first.getKey());
        }
        return evicted;
    }

    @Override
    public boolean isFull() {
        return sizes.size() >= CANCELLED_MAX;
    }

    @Override
    public long forgottenTo() {
        return sizes.size() < RESULTS_MAX && characters < CHARACTERS_MAX / 2 ? 0 : sizes.firstKey();
    }
}
