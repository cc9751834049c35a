package io.gq.simulation;

/** A change of one line that breaks the broker, with the workloads and faults that expose it and the failure that it causes. */
enum PlantedFault {
    METADATA_GOES_BACK(
            "broker",
            "metadata/ImageHolder",
            "applied.version() < image.version()",
            "false",
            "topics",
            "full-disk",
            "metadata went back"),
    SESSION_OUTLIVES_ITS_TOKEN(
            "broker",
            "security/Sessions",
            "this.objection = objection;",
            "this.objection = Optional::empty;",
            "access",
            "none",
            "had seen the access withdrawn"),
    FAILED_REPLICA_STAYS_CLOSED(
            "broker",
            "host/NodeEvents",
            "scheduler.after(REOPEN_PAUSE, joined.controller()::failed)",
            "{}",
            "topics",
            "full-disk",
            "No progress"),
    PAYLOAD_IS_NOT_SYNCED(
            "partition",
            "log/WriteQueue",
            "file.force();",
            "",
            "produce",
            "power-loss",
            "corrupt although its disk lost nothing"),
    ROUTE_FORGETS_WHAT_IT_COPIED(
            "partition",
            "leader/route/RouteLedger",
            "table().mark(mark.route(), mark.sourcePartition())",
            "-1L",
            "routes",
            "kill,partition",
            "DUPLICATE"),
    BATCH_IS_COUNTED_ONCE(
            "broker",
            "queues/JobBatchCensus",
            "first.entrySet().retainAll(byName(candidates, again).entrySet());",
            "",
            "batches",
            "kill,partition",
            "completion jobs? of b"),
    STEP_IS_OVERWRITTEN(
            "partition",
            "state/queue/Workflows",
            "id.kind() == Kind.CHECKPOINT",
            "id.kind() == Kind.CHECKPOINT || id.kind() == Kind.STEP",
            "workflows",
            "none",
            "STEP_KIND_STEP .* changed from"),
    RETRIED_JOB_LOSES_ITS_STEPS(
            "partition",
            "state/queue/StepRows",
            "return first.withSteps(steps);",
            "return first;",
            "workflows",
            "none",
            "is missing from|was acknowledged, but|rows are inconsistent|No progress"),
    WAITING_JOB_HOLDS_THE_LOG(
            "partition",
            "leader/queue/RecordCopier",
            "draft.view().waitsForWorkflow(job)",
            "false",
            "workflows",
            "none",
            "No progress"),
    OLD_PARENT_IS_NOT_RESUMED(
            "broker",
            "queues/ChildrenDuty",
            "new LinkedHashSet<>(page)",
            "new LinkedHashSet<>()",
            "workflows",
            "kill",
            "No progress"),
    SUCCESSOR_DOES_NOT_WAIT(
            "partition",
            "state/queue/Series",
            "id.getMostSignificantBits() | 1",
            "Mark.NO_KEY",
            "workflows",
            "none",
            "started before its predecessor"),
    ABORT_IS_MARKED_AS_COMMIT(
            "coordinator",
            "MarkerDelivery",
            ".setCommit(decided.getCommit())",
            ".setCommit(true)",
            "transactions",
            "kill",
            "ABORTED"),
    REPLACED_LEADER_REJECTS_FOR_GOOD(
            "partition",
            "leader/LeaderContext",
            "rejection.code().retriable()",
            "true",
            "produce",
            "partition",
            "OUT_OF_ORDER_SEQUENCE|UNKNOWN_PRODUCER_ID"),
    BASE_OFFSET_IS_NOT_CHECKED(
            "partition",
            "log/BatchCursor",
            "header.baseOffset() != offset",
            "false",
            "backups",
            "bit-rot",
            "Capture|BackupWorkload|tiering failed.*baseOffset|The store and the catalogues differ"),
    PIPELINED_BATCH_GETS_A_SEQUENCE_ERROR(
            "kafka",
            "produce/SequenceGaps",
            "reported = gap.error();",
            "",
            "kafka-produce",
            "kill,partition,full-disk",
            "OUT_OF_ORDER_SEQUENCE_NUMBER|UNKNOWN_PRODUCER_ID"),
    UNKNOWN_OUTCOME_IS_REPORTED_AS_A_REJECTION(
            "kafka",
            "api/KafkaErrors",
            "case RETRIABLE, UNKNOWN_OUTCOME -> Errors.REQUEST_TIMED_OUT;",
            "case RETRIABLE, UNKNOWN_OUTCOME -> Errors.NOT_LEADER_OR_FOLLOWER;",
            "kafka-produce",
            "partition,disk-stall",
            "kafka-produce: "),
    AMQP_CONFIRMS_WHAT_FAILED(
            "broker",
            "amqp/QueueWriter",
            "client.afterPause(sinceNs, this::send);",
            "end(null);",
            "amqp",
            "kill,partition",
            "confirmed message"),
    AMQP_BINDING_RETURNS_BEFORE_OTHERS_KNOW_IT(
            "broker",
            "amqp/TopologyChanges",
            "if (image.version() <= appliedEverywhere.get()) {",
            "if (image.version() > 0) {",
            "amqp",
            "slow-network,slow-disk",
            "A publish to amq.direct|closed a channel");

    private final String module;
    private final String className;
    private final String right;
    private final String wrong;
    final String workloads;
    final String faults;
    final String symptom;

    PlantedFault(
            String module,
            String className,
            String right,
            String wrong,
            String workloads,
            String faults,
            String symptom) {
        this.module = module;
        this.className = className;
        this.right = right;
        this.wrong = wrong;
        this.workloads = workloads;
        this.faults = faults;
        this.symptom = symptom;
    }

    Mutation mutation() {
        return Mutation.of(module, "io/gq/" + module + "/" + className, right, wrong);
    }
}
