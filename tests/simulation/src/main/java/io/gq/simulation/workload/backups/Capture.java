package io.gq.simulation.workload.backups;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.BackupPageRequest;
import io.gq.proto.v1.BackupRecordsRequest;
import io.gq.proto.v1.BackupRows;
import io.gq.proto.v1.BackupRowsRequest;
import io.gq.proto.v1.BackupSessionId;
import io.gq.proto.v1.BackupTopic;
import io.gq.proto.v1.BackupsGrpc;
import io.gq.proto.v1.BeginBackupRequest;
import io.gq.proto.v1.BeginBackupResponse;
import io.gq.proto.v1.CapturedPartitionInfo;
import io.gq.proto.v1.ClusterImageRecord;
import io.gq.proto.v1.CompleteBackupRequest;
import io.gq.proto.v1.GroupOffsets;
import io.gq.proto.v1.ReleaseBackupRequest;
import io.gq.proto.v1.ResumeBackupResponse;
import io.gq.proto.v1.TopicRecord;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One attempt to capture a restore point on all reachable brokers, and the reads from it. Failures are {@link CallFailure}s. */
public final class Capture implements AutoCloseable {

    private final Router router;
    private final Map<Integer, BeginBackupResponse> sessions = new LinkedHashMap<>();
    private final Map<String, Integer> leaders = new HashMap<>();
    private final Map<String, CapturedPartitionInfo> captured = new HashMap<>();
    private BeginBackupResponse cluster = BeginBackupResponse.getDefaultInstance();
    private int metadataNode;
    private long timeMs;

    public Capture(Router router) {
        this.router = router;
    }

    /** Captures every topic that has leaders, and fails unless these are among them. */
    public void take(List<Topic> required) {
        begin();
        List<String> omitted = new ArrayList<>();
        boolean complete = leaders.keySet().containsAll(cluster.getShardGroupsList());
        for (BackupTopic topic : cluster.getTopicsList()) {
            if (!leaders.keySet().containsAll(topic.getGroupsList())) {
                omitted.add(topic.getTopicId());
                complete &= required.stream().noneMatch(one -> one.name().equals(topic.getName()));
            }
        }
        if (sessions.isEmpty() || !complete) {
            throw CallFailure.of(ErrorCode.LEADER_NOT_AVAILABLE, "A partition or shard has no reachable leader.");
        }
        sessions.keySet()
                .forEach(node -> router.call(
                        node,
                        BackupsGrpc.getPauseMethod(),
                        id(node).toBuilder().addAllOmittedTopicIds(omitted).build()));
        sessions.keySet().forEach(node -> router.call(node, BackupsGrpc.getCaptureOffsetsMethod(), id(node)));
        sessions.keySet().forEach(node -> router.call(node, BackupsGrpc.getCapturePartitionsMethod(), id(node)));
        for (int node : sessions.keySet()) {
            ResumeBackupResponse resumed = router.call(node, BackupsGrpc.getResumeMethod(), id(node));
            resumed.getPartitionsList().forEach(partition -> captured.put(partition.getGroupId(), partition));
            timeMs = Math.max(timeMs, resumed.getTimeMs());
        }
    }

    private void begin() {
        List<Integer> brokers = new ArrayList<>(router.stage().brokers());
        Collections.rotate(brokers, router.stage().random().nextInt(brokers.size()));
        for (int node : brokers) {
            BeginBackupRequest request = BeginBackupRequest.newBuilder()
                    .setWithMetadata(sessions.isEmpty())
                    .build();
            try {
                BeginBackupResponse begun =
                        router.call(node, BackupsGrpc.getBeginMethod(), request, Duration.ofSeconds(2));
                sessions.put(node, begun);
                begun.getLedGroupsList().forEach(group -> leaders.put(group, node));
                if (request.getWithMetadata()) {
                    cluster = begun;
                    metadataNode = node;
                }
            } catch (CallFailure e) {
                e.expect(); // harmless if the broker leads nothing
            }
        }
    }

    private BackupSessionId id(int node) {
        return BackupSessionId.newBuilder()
                .setSession(sessions.get(node).getSession())
                .build();
    }

    public CapturedTopic read(Topic topic) {
        TopicRecord definition = metadata().getTopicsList().stream()
                .filter(one -> one.getName().equals(topic.name()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The restore point lacks topic " + topic.name() + "."));
        List<CapturedTopic.Partition> partitions = new ArrayList<>();
        for (var partition : definition.getPartitionsList()) {
            String group = partition.getGroupId();
            CapturedPartitionInfo info = captured.get(group);
            partitions.add(new CapturedTopic.Partition(
                    info.getStartOffset(), info.getEndOffset(), batches(group), rows(group)));
        }
        return new CapturedTopic(definition, partitions);
    }

    private ClusterImageRecord metadata() {
        ByteString content = ByteString.EMPTY;
        BackupPageRequest.Builder request =
                BackupPageRequest.newBuilder().setSession(id(metadataNode).getSession());
        do {
            request.setFrom(content.size());
            content = content.concat(router.call(metadataNode, BackupsGrpc.getReadMetadataMethod(), request.build())
                    .getContent());
        } while (content.size() > request.getFrom());
        try {
            return ClusterImageRecord.parseFrom(content);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("The metadata of a restore point is malformed.", e);
        }
    }

    private List<ByteString> batches(String group) {
        int node = leaders.get(group);
        List<ByteString> pages = new ArrayList<>();
        BackupRecordsRequest.Builder request = BackupRecordsRequest.newBuilder()
                .setSession(id(node).getSession())
                .setGroupId(group)
                .setFromOffset(captured.get(group).getStartOffset())
                .setToOffset(captured.get(group).getEndOffset());
        while (request.getFromOffset() < request.getToOffset()) {
            ByteString page = router.call(node, BackupsGrpc.getReadRecordsMethod(), request.build())
                    .getContent();
            require(!page.isEmpty(), "The records of a captured partition end early, at %s", request);
            pages.add(page);
            request.setFromOffset(CapturedTopic.endOffsetOf(page));
        }
        return pages;
    }

    private List<ByteString> rows(String group) {
        int node = leaders.get(group);
        List<ByteString> pages = new ArrayList<>();
        BackupRowsRequest.Builder request =
                BackupRowsRequest.newBuilder().setSession(id(node).getSession()).setGroupId(group);
        do {
            BackupRows page = router.call(node, BackupsGrpc.getReadRowsMethod(), request.build());
            pages.add(page.getRows());
            request.setFromKey(page.getNextKey());
        } while (!request.getFromKey().isEmpty());
        return pages;
    }

    /** The group's offset in its only partition, or 0. */
    long committedOffset(String group) {
        long offset = 0;
        for (int node : sessions.keySet()) {
            BackupPageRequest.Builder request = BackupPageRequest.newBuilder().setSession(id(node).getSession());
            List<GroupOffsets> page;
            do {
                page = router.call(node, BackupsGrpc.getReadOffsetsMethod(), request.build())
                        .getGroupsList();
                for (GroupOffsets offsets : page) {
                    if (offsets.getGroup().equals(group) && offsets.getTopicsCount() > 0) {
                        offset = offsets.getTopics(0).getPartitions(0).getOffset();
                    }
                }
                request.setFrom(request.getFrom() + page.size());
            } while (!page.isEmpty());
        }
        return offset;
    }

    /** Checks that the rows of any one partition do not change after the capture. */
    void requireFrozenRows() {
        String group = Draw.oneOf(
                router.stage().random(), captured.keySet().stream().sorted().toList());
        ByteString before = ByteString.copyFrom(rows(group));
        router.stage().pause(Duration.ofSeconds(1));
        require(before.equals(ByteString.copyFrom(rows(group))), "The captured rows of %s changed.", group);
    }

    void complete() {
        router.call(
                metadataNode,
                BackupsGrpc.getCompleteMethod(),
                CompleteBackupRequest.newBuilder().setTimeMs(timeMs).build());
    }

    @Override
    public void close() {
        for (int node : sessions.keySet()) {
            try {
                ReleaseBackupRequest request = ReleaseBackupRequest.newBuilder()
                        .setSession(id(node).getSession())
                        .setAll(true)
                        .build();
                router.call(node, BackupsGrpc.getReleaseMethod(), request, Duration.ofSeconds(1));
            } catch (CallFailure e) {
                e.expect(); // the session expires instead
            }
        }
    }
}
