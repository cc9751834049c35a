package io.gq.core.service;

/** All that a front door is given of its node. */
public record Services(
        ProduceService produce,
        FetchService fetch,
        StorageService storage,
        TopicService topics,
        ClusterService cluster,
        ScalingService scaling,
        ProducerIdService producerIds,
        GroupService groups,
        GroupProtocols groupProtocols,
        QueueService queues,
        ScheduleService schedules,
        HalfMessageService halfMessages,
        MoveService moves,
        TransactionService transactions,
        RouteService routes,
        ProcessBudgets budgets) {}
