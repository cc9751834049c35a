package io.gq.kafka.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.record.RecordBatch;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaErrors;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * A decoded request.
 *
 * @param encodedBody shares its bytes with the records in {@code body}
 * @param bare whether this is a SASL token that came without a request around it, and is answered in the same way
 */
record Request(
        ApiRegistry.Api api,
        short version,
        int correlationId,
        String clientId,
        ApiMessage body,
        ByteBuffer encodedBody,
        boolean bare) {

    /** @throws MalformedRequestException if the frame is not a request of an advertised API and version */
    static Request decode(ApiRegistry apis, ByteBuffer frame) {
        short key = frame.getShort(0);
        short version = frame.getShort(2);
        ApiRegistry.Api api =
                apis.find(key).orElseThrow(() -> new MalformedRequestException("API key " + key + " is not supported"));
        if (!api.supports(version)) {
            if (api.key() == ApiKeys.API_VERSIONS) {
                return versionProbe(apis, api, frame.getInt(4));
            }
            throw new MalformedRequestException("version of %s: %d (expected: %d to %d)"
                    .formatted(api.key().name, version, api.versionMin(), api.versionMax()));
        }
        try {
            BoundedReader in = new BoundedReader(frame.duplicate());
            RequestHeaderData header = new RequestHeaderData(in, api.key().requestHeaderVersion(version));
            ByteBuffer encodedBody = in.buffer().slice();
            ApiMessage body = api.key().messageType.newRequest();
            body.read(in, version);
            return new Request(
                    api,
                    version,
                    header.correlationId(),
                    Objects.requireNonNullElse(header.clientId(), ""),
                    body,
                    encodedBody,
                    false);
        } catch (RuntimeException e) {
            throw new MalformedRequestException("cannot decode " + api.key().name + " v" + version + ": " + e, e);
        }
    }

    static Request bareToken(ApiRegistry apis, ByteBuffer frame) {
        byte[] token = new byte[frame.remaining()];
        frame.get(0, token);
        SaslAuthenticateRequestData body = new SaslAuthenticateRequestData().setAuthBytes(token);
        ApiRegistry.Api api = apis.find(body.apiKey()).orElseThrow();
        return new Request(api, (short) 0, 0, "", body, ByteBuffer.allocate(Integer.BYTES), true);
    }

    /** A client that is newer than the broker learns the supported versions from an error response in version 0. */
    private static Request versionProbe(ApiRegistry apis, ApiRegistry.Api api, int correlationId) {
        ApiHandler<ApiMessage> handler = (context, request) ->
                completedFuture(apis.advertised().setErrorCode(Errors.UNSUPPORTED_VERSION.code()));
        return new Request(
                new ApiRegistry.Api(api.key(), api.versionMin(), api.versionMax(), api.errors(), handler),
                (short) 0,
                correlationId,
                "",
                new ApiVersionsRequestData(),
                ByteBuffer.allocate(0),
                false);
    }

    static boolean isFetch(ApiKeys key) {
        return key == ApiKeys.FETCH || key == ApiKeys.SHARE_FETCH;
    }

    boolean isProduce() {
        return api.key() == ApiKeys.PRODUCE;
    }

    /** A bare token has no place for an error, so its client learns of one only from the closed connection. */
    boolean expects(ApiMessage response) {
        if (bare) {
            return ((SaslAuthenticateResponseData) response).errorCode() == Errors.NONE.code();
        }
        return !(body instanceof ProduceRequestData produce && produce.acks() == 0);
    }

    /** Whether it only fetches, ends a transaction or appends uncompressed batches, which costs less than a hand-off to a worker thread. */
    boolean runsInRound() {
        if (api.key() == ApiKeys.FETCH) {
            return true; // the service reads from disk in its own pool
        }
        if (!(body instanceof ProduceRequestData produce)) {
            return api.key() == ApiKeys.END_TXN;
        }
        for (TopicProduceData topic : produce.topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                if (partition.records() instanceof MemoryRecords records
                        && records.sizeInBytes() >= RecordBatch.HEADER_BYTES
                        && RecordBatch.at(records.buffer().slice(), 0).compressed()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the response that Kafka sends when a request of this API fails as a whole. */
    ApiMessage errorResponse(Throwable failure) {
        return AbstractRequest.parseRequest(api.key(), version, new ByteBufferAccessor(encodedBody.duplicate()))
                .request
                .getErrorResponse(api.errors().apply(failure).exception(KafkaErrors.message(failure)))
                .data();
    }
}
