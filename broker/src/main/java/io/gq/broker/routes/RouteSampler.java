package io.gq.broker.routes;

import io.gq.broker.routes.rules.RuleSet;
import io.gq.controller.image.RouteWire;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.route.RouteDefinition;
import io.gq.core.service.TopicSpec;
import io.gq.partition.leader.route.RouteMatcher;
import io.gq.partition.leader.route.RoutedRecords;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.state.route.RouteVersion;
import io.gq.partition.tier.NotLocalException;
import io.gq.proto.v1.PreviewRouteRequest;
import io.gq.proto.v1.PreviewRouteResponse;
import io.gq.proto.v1.RouteSpec;
import io.gq.proto.v1.RoutedSample;
import io.gq.proto.v1.SampleRouteRequest;
import io.gq.proto.v1.SampleRouteResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Evaluates a definition on the most recent records of a topic, at the leaders of its partitions. Thread-safe.
 *
 * @param reads runs the evaluation, which blocks on the disk
 */
record RouteSampler(RouteCluster cluster, Executor reads) {
    private static final int RECORDS_MAX = 1_000;
    private static final int READ_BYTES = 1 << 20;
    private static final int SHOWN_BYTES = 200;
    private static final Comparator<RoutedSample> OLDEST_FIRST = Comparator.comparingLong(RoutedSample::getTimestampMs)
            .thenComparingInt(RoutedSample::getPartition)
            .thenComparingLong(RoutedSample::getOffset);

    CompletableFuture<PreviewRouteResponse> preview(String source, RouteDefinition definition, int recordsMax) {
        checkCount(recordsMax);
        TopicImage topic = cluster.router().topic(TopicSpec.named(TopicName.check(source)));
        SampleRouteRequest request = SampleRouteRequest.newBuilder()
                .setClusterId(cluster.images().ready().clusterId())
                .setPreview(PreviewRouteRequest.newBuilder()
                        .setSpec(RouteWire.toSpec(source, definition))
                        .setRecordsMax(recordsMax))
                .build();
        List<CompletableFuture<SampleRouteResponse>> calls = new ArrayList<>();
        IntStream.range(0, topic.partitions().size())
                .boxed()
                .collect(Collectors.groupingBy(partition -> cluster.leader(topic, partition)))
                .forEach((leader, partitions) -> calls.add(cluster.peers()
                        .sample(
                                leader,
                                request.toBuilder().addAllPartitions(partitions).build(),
                                cluster.timeout())));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).thenApply(done -> {
            List<RoutedSample> all = calls.stream()
                    .flatMap(call -> call.join().getRecordsList().stream())
                    .sorted(OLDEST_FIRST)
                    .toList();
            return PreviewRouteResponse.newBuilder()
                    .addAllRecords(all.subList(Math.max(0, all.size() - recordsMax), all.size()))
                    .build();
        });
    }

    /** Serves {@code RoutePeer.Sample}. Cancelling the result stops the reads. */
    public CompletableFuture<SampleRouteResponse> sample(SampleRouteRequest request) {
        int recordsMax = checkCount(request.getPreview().getRecordsMax());
        RouteSpec spec = request.getPreview().getSpec();
        RouteDefinition definition = RouteWire.definition(spec);
        CompletableFuture<SampleRouteResponse> response = new CompletableFuture<>();
        var unused = NotLocalException.retrying(
                        () -> {
                            Newest newest = new Newest(definition, recordsMax);
                            for (int partition : request.getPartitionsList()) {
                                newest.read(
                                        partition,
                                        cluster.router()
                                                .leader(TopicSpec.named(spec.getSource()), partition)
                                                .view(),
                                        response::isCancelled);
                            }
                            return SampleRouteResponse.newBuilder()
                                    .addAllRecords(newest.samples)
                                    .build();
                        },
                        reads)
                .whenComplete((samples, failure) -> {
                    if (failure == null) {
                        response.complete(samples);
                    } else {
                        response.completeExceptionally(failure);
                    }
                });
        return response;
    }

    private static int checkCount(int recordsMax) {
        if (recordsMax < 1 || recordsMax > RECORDS_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "records: " + recordsMax + " (expected: 1 to " + RECORDS_MAX + ")");
        }
        return recordsMax;
    }

    private static String shown(ByteBuffer bytes) {
        return BrokerHeaders.text(bytes.slice(bytes.position(), Math.min(SHOWN_BYTES, bytes.remaining())));
    }

    /** The newest samples of the partitions read so far. */
    private final class Newest {
        /** How far back to look for each record wanted, since markers, aborted and delayed records also take offsets. */
        private static final int OFFSETS_PER_RECORD = 4;

        private final PriorityQueue<RoutedSample> samples = new PriorityQueue<>(OLDEST_FIRST);
        private final Map<String, RouteVersion.Destination> destinations = new HashMap<>();
        private final RuleSet rules;
        private final int recordsMax;

        Newest(RouteDefinition definition, int recordsMax) {
            this.rules = new RuleSet(definition);
            this.recordsMax = recordsMax;
            definition
                    .targets()
                    .forEach(target -> cluster.images()
                            .image()
                            .topic(target)
                            .ifPresent(topic -> destinations.put(target, cluster.destination(topic))));
        }

        void read(int partition, PartitionView log, BooleanSupplier cancelled) {
            long endOffset = log.lastStableOffset();
            long offset = Math.max(log.logStartOffset(), endOffset - (long) OFFSETS_PER_RECORD * recordsMax);
            while (offset < endOffset && !cancelled.getAsBoolean()) {
                Slice slice = log.readCommitted(offset, READ_BYTES);
                for (RecordBatch batch : RecordBatches.in(slice.batches())) {
                    if (!batch.control()) {
                        long from = offset;
                        DecodeGate.run(() -> add(partition, batch, from));
                    }
                }
                offset = Math.max(offset + 1, slice.nextOffset());
            }
        }

        private void add(int partition, RecordBatch batch, long fromOffset) {
            try {
                for (Record record : batch.records()) {
                    if (record.offset() >= fromOffset) {
                        keep(evaluate(partition, record, batch.compression()));
                    }
                }
            } catch (CorruptBatchException e) {
                keep(RoutedSample.newBuilder()
                        .setPartition(partition)
                        .setOffset(batch.lastOffset())
                        .setTimestampMs(batch.maxTimestamp())
                        .setRejection("The batch cannot be decoded: " + e.getMessage())
                        .build());
            }
        }

        private RoutedSample evaluate(int partition, Record record, Compression codec) {
            RouteMatcher.Match match = rules.match(record);
            RoutedSample.Builder sample = RoutedSample.newBuilder()
                    .setPartition(partition)
                    .setOffset(record.offset())
                    .setTimestampMs(record.timestampMs())
                    .setUnparsable(match.unparsable())
                    .addAllMismatches(rules.mismatches(record));
            Optional.ofNullable(record.key()).map(RouteSampler::shown).ifPresent(sample::setKey);
            Optional.ofNullable(record.value()).map(RouteSampler::shown).ifPresent(sample::setValue);
            List<String> rejections = new ArrayList<>();
            for (String target : match.targets()) {
                RouteVersion.Destination destination = destinations.get(target);
                String rejection =
                        destination == null ? null : RoutedRecords.rejection(record, codec, target, destination);
                if (rejection == null) {
                    sample.addTargets(target);
                } else {
                    rejections.add(rejection);
                }
            }
            return sample.setRejection(String.join(" ", rejections)).build();
        }

        private void keep(RoutedSample sample) {
            samples.add(sample);
            if (samples.size() > recordsMax) {
                samples.remove();
            }
        }
    }
}
