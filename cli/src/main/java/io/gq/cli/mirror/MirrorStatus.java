package io.gq.cli.mirror;

import io.gq.cli.support.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a mirror at one moment, as JSON, as text and in Prometheus's format.
 *
 * @param problems failures that are being retried, other than those of copying a topic's records
 */
record MirrorStatus(Instant time, List<Topic> topics, double offsetsAgeSeconds, Set<String> problems) {

    enum State {
        MIRRORING,
        STOPPED,
        PROMOTED
    }

    /** @param error why it stopped, or the failure that is being retried */
    record Topic(
            String name,
            State state,
            long lag,
            double lagSeconds,
            long bytes,
            @Nullable RuntimeException error) {

        static Topic of(TopicCopy copy, long nowNanos) {
            RuntimeException failure = copy.failure();
            return new Topic(
                    copy.name(),
                    failure == null ? State.MIRRORING : State.STOPPED,
                    copy.lag(),
                    copy.lagSeconds(nowNanos),
                    copy.bytes(),
                    failure == null ? copy.problem().orElse(null) : failure);
        }

        /** A topic whose copy has yet to start. */
        static Topic waiting(String name, RuntimeException reason, long waitedNanos) {
            double lagSeconds = Math.max(0, Duration.ofNanos(waitedNanos).toMillis()) / 1000.0;
            return new Topic(name, State.MIRRORING, 0, lagSeconds, 0, reason);
        }

        static Topic stopped(String name, RuntimeException reason) {
            return new Topic(name, State.STOPPED, 0, 0, 0, reason);
        }

        static Topic promoted(String name) {
            return new Topic(name, State.PROMOTED, 0, 0, 0, null);
        }

        JsonObject json() {
            JsonObject json =
                    JsonObject.of("topic", name).with("state", state.name().toLowerCase(Locale.ROOT));
            if (state == State.MIRRORING) {
                json.put("lag", lag);
                json.put("lag_seconds", lagSeconds);
                json.put("bytes_copied", bytes);
            }
            if (error != null) {
                json.put("error", String.valueOf(error.getMessage()));
            }
            return json;
        }
    }

    List<Topic> in(State state) {
        return topics.stream().filter(topic -> topic.state() == state).toList();
    }

    JsonObject json() {
        return JsonObject.of("time", time.truncatedTo(ChronoUnit.MILLIS).toString())
                .with("lag", lag())
                .with("lag_seconds", lagSeconds())
                .with("group_offsets_age_seconds", offsetsAgeSeconds)
                .with("topics", topics.stream().map(Topic::json).toList())
                .with("problems", problems);
    }

    String text() {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "%s  topics: %d mirroring, %d stopped, %d promoted  lag: %,d offsets, %.1f s  copied: %s%n",
                time.truncatedTo(ChronoUnit.SECONDS),
                in(State.MIRRORING).size(),
                in(State.STOPPED).size(),
                in(State.PROMOTED).size(),
                lag(),
                lagSeconds(),
                StatusLine.megabytes(topics.stream().mapToLong(Topic::bytes).sum())));
        in(State.STOPPED)
                .forEach(topic -> text.append("  stopped ")
                        .append(topic.name())
                        .append(": ")
                        .append(topic.error().getMessage())
                        .append('\n'));
        // One unreachable broker affects many topics, so one example is enough.
        Stream<String> retried = in(State.MIRRORING).stream()
                .map(Topic::error)
                .filter(Objects::nonNull)
                .limit(1)
                .map(Throwable::getMessage);
        Stream.concat(retried, problems.stream())
                .forEach(problem -> text.append("  retrying: ").append(problem).append('\n'));
        return text.toString();
    }

    String prometheus() {
        StringBuilder text = new StringBuilder();
        List<Topic> mirroring = in(State.MIRRORING);
        family(
                text,
                "gq_mirror_lag_offsets",
                "gauge",
                "Offsets of the source that are not yet copied.",
                mirroring,
                Topic::lag);
        family(
                text,
                "gq_mirror_lag_seconds",
                "gauge",
                "Time since the source last held nothing that the copy lacks.",
                mirroring,
                Topic::lagSeconds);
        family(
                text,
                "gq_mirror_copied_bytes_total",
                "counter",
                "Bytes of record batches copied.",
                mirroring,
                Topic::bytes);
        family(
                text,
                "gq_mirror_stopped",
                "gauge",
                "1 if the topic is no longer mirrored because of an error.",
                topics,
                topic -> topic.state() == State.STOPPED ? 1 : 0);
        gauge(
                text,
                "gq_mirror_group_offsets_age_seconds",
                "Time since the offsets of all groups were last copied.",
                offsetsAgeSeconds);
        gauge(
                text,
                "gq_mirror_problems",
                "Failures that are being retried, other than those of copying records.",
                problems.size());
        return text.toString();
    }

    private static void gauge(StringBuilder text, String name, String help, double value) {
        family(text, name, "gauge", help, List.of(), topic -> 0);
        text.append(name + " " + value + "\n");
    }

    /** Topic names need no escaping in a label. */
    private static void family(
            StringBuilder text,
            String name,
            String type,
            String help,
            List<Topic> topics,
            ToDoubleFunction<Topic> value) {
        text.append("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
        topics.forEach(
                topic -> text.append(name + "{topic=\"" + topic.name() + "\"} " + value.applyAsDouble(topic) + "\n"));
    }

    private long lag() {
        return in(State.MIRRORING).stream().mapToLong(Topic::lag).sum();
    }

    private double lagSeconds() {
        return in(State.MIRRORING).stream().mapToDouble(Topic::lagSeconds).max().orElse(0);
    }
}
