package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import io.gq.core.record.BrokerHeaders;
import io.gq.partition.state.queue.Delivery.State;
import java.util.List;

/** Enters debounced jobs, each of which takes the place of the unstarted job of its series. */
final class Debouncing {

    private static final String SUPERSEDED_BY = "superseded by ";

    private Debouncing() {}

    /** As {@link QueueView#successor}. */
    static String successor(QueueState queue, long offset, Delivery job, List<Attempt> history) {
        Series series = job.mark().series();
        String cause = history.isEmpty() ? "" : history.get(history.size() - 1).text();
        if (series == null || job.state() != State.CANCELLED || !cause.startsWith(SUPERSEDED_BY)) {
            return "";
        }
        String newest = queue.transitions.series().newestSuccessor(series.id(), offset);
        return newest != null ? newest : cause.substring(SUPERSEDED_BY.length());
    }

    static void enter(QueueState queue, long offset, Delivery job, Series series) {
        Transitions transitions = queue.transitions;
        long nowMs = queue.head.timeMs;
        SeriesRows.Unstarted entered = new SeriesRows.Unstarted(offset, offset, nowMs);
        Mark mark = job.mark();
        SeriesRows.Unstarted earlier = transitions.series().get(series.id());
        if (earlier != null) {
            Delivery superseded = supersede(queue, series, earlier, mark.id(), job.enqueuedMs());
            entered = new SeriesRows.Unstarted(offset, earlier.firstOffset(), earlier.firstMs());
            if (superseded.mark().priority() > mark.priority() || isOvertaken(queue, job, earlier.firstOffset())) {
                mark = mark.withPriority(Math.min(BrokerHeaders.PRIORITY_MAX, mark.priority() + 1));
            }
        }
        transitions.move(
                offset, null, transitions.readyAt(job.withMark(mark), series.readyMs(entered.firstMs(), nowMs)));
        transitions.series().add(series.id(), entered);
    }

    /** A job that was cancelled in the backlog has the same effect as one that was cancelled after it had entered. */
    static void passCancelled(QueueState queue, Mark mark, long entryMs) {
        Series series = mark.series();
        SeriesRows.Unstarted earlier =
                series == null ? null : queue.transitions.series().get(series.id());
        if (series != null && earlier != null) {
            var unused = supersede(queue, series, earlier, mark.id(), entryMs);
        }
    }

    /** Returns the row that the job had before. */
    private static Delivery supersede(
            QueueState queue, Series series, SeriesRows.Unstarted job, String successorId, long entryMs) {
        Delivery row = queue.deliveries.require(job.offset(), State.UNLEASED);
        queue.outcomes.end(
                job.offset(),
                row,
                row.in(State.CANCELLED, entryMs),
                new Attempt(entryMs, "", SUPERSEDED_BY + successorId));
        queue.transitions.series().superseded(series.id(), job, successorId);
        return row;
    }

    /** Each successor joins the end of the queue. Unless it then moves up, a backlog would keep a busy series from ever running. */
    private static boolean isOvertaken(QueueState queue, Delivery job, long firstOffset) {
        Category.Head next =
                queue.transitions.ready().first(Category.of(job), job.mark().priority());
        if (next != null) {
            return next.offset() > firstOffset;
        }
        // Any backlog is of other types. Its oldest jobs may match no worker, in which case only the leases show how
        // far the queue is.
        return queue.head.topPriority() >= 0
                && (queue.leases.firstOffset(firstOffset) != Long.MAX_VALUE
                        || queue.deliveries
                                .scan(List.of(State.READY), 0, firstOffset, 1)
                                .isEmpty());
    }
}
