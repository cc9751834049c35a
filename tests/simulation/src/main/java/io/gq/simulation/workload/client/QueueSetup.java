package io.gq.simulation.workload.client;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.QueuesGrpc;

/** Creates queues. */
public final class QueueSetup {

    private QueueSetup() {}

    /** Creates a queue, and waits until every broker knows it. */
    public static void create(Router router, CreateQueueRequest request) {
        router.stage().note("create queue " + request.toString().replace('\n', ' '));
        try {
            router.atAny(QueuesGrpc.getCreateMethod(), request);
        } catch (CallFailure e) {
            require(e.is(ErrorCode.QUEUE_EXISTS) && e.outcomeUnknown(), "The queue could not be created: %s", e);
        }
        awaitKnown(router, request.getName());
    }

    public static void awaitKnown(Router router, String queue) {
        ListQueuesRequest list = ListQueuesRequest.newBuilder().setName(queue).build();
        for (int node : router.stage().brokers()) {
            Checks.eventually(router.stage(), () -> "broker " + node + " lists queue " + queue, () -> {
                try {
                    return router.call(node, QueuesGrpc.getListMethod(), list).getQueuesCount() == 1;
                } catch (CallFailure e) {
                    e.expect(ErrorCode.UNKNOWN_QUEUE);
                    return false;
                }
            });
        }
    }
}
