package io.gq.client.internal;

import io.gq.proto.v1.AbortPartitionTransactionRequest;
import io.gq.proto.v1.AbortTransactionRequest;
import io.gq.proto.v1.AbortTransactionResponse;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.CommitTransactionOffsetsRequest;
import io.gq.proto.v1.EndTransactionRequest;
import io.gq.proto.v1.InitTransactionalProducerRequest;
import io.gq.proto.v1.ListPartitionTransactionsRequest;
import io.gq.proto.v1.ListPartitionTransactionsResponse;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.ListTransactionsResponse;
import io.gq.proto.v1.TransactionalIdentity;
import io.gq.proto.v1.TransactionsGrpc;
import io.grpc.MethodDescriptor;

/** The methods of the gRPC service {@code Transactions}. */
public final class TransactionMethods {

    public static final MethodDescriptor<InitTransactionalProducerRequest, TransactionalIdentity> INIT_PRODUCER =
            TransactionsGrpc.getInitProducerMethod();
    public static final MethodDescriptor<CommitTransactionOffsetsRequest, CommitGroupOffsetsResponse> COMMIT_OFFSETS =
            TransactionsGrpc.getCommitOffsetsMethod();
    public static final MethodDescriptor<EndTransactionRequest, TransactionalIdentity> END =
            TransactionsGrpc.getEndMethod();
    public static final MethodDescriptor<ListTransactionsRequest, ListTransactionsResponse> LIST =
            TransactionsGrpc.getListMethod();
    public static final MethodDescriptor<AbortTransactionRequest, AbortTransactionResponse> ABORT =
            TransactionsGrpc.getAbortMethod();
    public static final MethodDescriptor<ListPartitionTransactionsRequest, ListPartitionTransactionsResponse>
            LIST_IN_PARTITION = TransactionsGrpc.getListInPartitionMethod();
    public static final MethodDescriptor<AbortPartitionTransactionRequest, AbortTransactionResponse>
            ABORT_IN_PARTITION = TransactionsGrpc.getAbortInPartitionMethod();

    private TransactionMethods() {}
}
