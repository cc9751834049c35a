package io.gq.client.internal;

import io.gq.core.service.DryRunNames;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.Set;

/** Turns every call into its dry run, unless it is known to change nothing. A broker rejects a call that has no dry run. */
final class DryRunInterceptor implements ClientInterceptor {

    private static final Set<String> HARMLESS = Set.of(
            "gq.v1.Login/Scram",
            "gq.v1.Broker/Hello",
            "gq.v1.Broker/Metadata",
            "gq.v1.Broker/WatchLeaders",
            "gq.v1.Broker/ListOffsets",
            "gq.v1.Broker/Fetch",
            "gq.v1.Broker/FetchStream",
            "gq.v1.Admin/ListTopics",
            "gq.v1.Admin/DescribeTopic",
            "gq.v1.Admin/DescribeCluster",
            "gq.v1.Exchanges/List",
            "gq.v1.Exchanges/ListBindings",
            "gq.v1.Groups/Committed",
            "gq.v1.Groups/Describe",
            "gq.v1.Groups/List",
            "gq.v1.HalfMessages/List",
            "gq.v1.Moves/List",
            "gq.v1.Queues/List",
            "gq.v1.Queues/Depth",
            "gq.v1.Queues/Jobs",
            "gq.v1.Queues/Batch",
            "gq.v1.Routes/List",
            "gq.v1.Scaling/Describe",
            "gq.v1.Schedules/List",
            "gq.v1.Schedules/ListNamed",
            "gq.v1.Security/Describe",
            "gq.v1.Transactions/List",
            "gq.v1.Transactions/ListInPartition");

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        String name = method.getFullMethodName();
        return next.newCall(
                HARMLESS.contains(name)
                        ? method
                        : method.toBuilder()
                                .setFullMethodName(DryRunNames.dry(name))
                                .build(),
                options);
    }
}
