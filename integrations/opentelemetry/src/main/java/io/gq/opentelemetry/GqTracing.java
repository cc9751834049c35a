package io.gq.opentelemetry;

import io.gq.client.GqException;
import io.gq.client.RecordInterceptor;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.Version;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.util.List;
import java.util.Optional;

/**
 * Creates a span for each send and for each attempt of a handler, and connects them through record headers. Pass it to
 * {@link io.gq.client.GqClient.Builder#interceptor}. Keys and values are not recorded. This class is thread-safe.
 */
public final class GqTracing implements RecordInterceptor {

    private static final String ERROR_TYPE = "error.type";

    private final Tracer tracer;
    private final boolean sameTrace;

    private GqTracing(Tracer tracer, boolean sameTrace) {
        this.tracer = tracer;
        this.sameTrace = sameTrace;
    }

    /** Returns tracing in which a handler's span is a child of the producer's span, and also links to it. */
    public static GqTracing create(OpenTelemetry telemetry) {
        return new GqTracing(telemetry.getTracer("io.gq.opentelemetry", Version.NUMBER), true);
    }

    /** Returns a copy in which each attempt starts a new trace that links to the producer's span. This suits long delays. */
    public GqTracing linksOnly() {
        return new GqTracing(tracer, false);
    }

    /** Returns the producer's context, for applications that poll. It is the root context if the record has no valid one. */
    public static Context contextOf(ConsumedRecord record) {
        return TraceHeaders.extract(Context.root(), record.headers());
    }

    @Override
    public Sending onSend(ProducerRecord record) {
        Context parent = Span.current().getSpanContext().isValid()
                ? Context.current()
                : TraceHeaders.extract(Context.current(), record.headers());
        Span span = span("send", record.topic(), record.headers())
                .setSpanKind(SpanKind.PRODUCER)
                .setParent(parent)
                .startSpan();
        boolean propagate = span.getSpanContext().isValid() && !recurring(record);
        return new Sending(propagate ? TraceHeaders.inject(parent.with(span), record) : record, (metadata, failure) -> {
            if (metadata != null) {
                locate(span, metadata.topicPartition().partition(), metadata.offset());
            } else if (failure != null) {
                span.setStatus(StatusCode.ERROR, String.valueOf(failure.getMessage()));
                span.setAttribute(
                        ERROR_TYPE,
                        failure instanceof GqException e
                                ? e.code().name()
                                : failure.getClass().getName());
            }
            span.end();
        });
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // the client calls end() on the same thread
    public Processing onProcess(ConsumedRecord record, String subscriber, int attempt) {
        Context producer = contextOf(record);
        SpanBuilder builder = span("process", record.topic(), record.headers())
                .setSpanKind(SpanKind.CONSUMER)
                .setParent(sameTrace ? producer : Context.root())
                .addLink(Span.fromContext(producer).getSpanContext());
        if (attempt == 0) {
            builder.setAttribute("messaging.consumer.group.name", subscriber);
        } else {
            builder.setAttribute("messaging.destination.subscription.name", subscriber)
                    .setAttribute("messaging.gq.attempt", attempt);
        }
        Span span = builder.startSpan();
        locate(span, record.partition(), record.offset());
        Scope scope = span.makeCurrent();
        return failure -> {
            scope.close();
            if (failure != null) {
                span.setStatus(StatusCode.ERROR, failure).setAttribute(ERROR_TYPE, "_OTHER");
            }
            span.end();
        };
    }

    /** All firings of a schedule would join one endless trace. */
    private static boolean recurring(ProducerRecord record) {
        return TraceHeaders.last(record.headers(), BrokerHeaders.EVERY) != null
                || TraceHeaders.last(record.headers(), BrokerHeaders.CRON) != null;
    }

    private SpanBuilder span(String operation, String topic, List<RecordHeader> headers) {
        SpanBuilder span = tracer.spanBuilder(operation + " " + topic)
                .setAttribute("messaging.system", "gq")
                .setAttribute("messaging.operation.name", operation)
                .setAttribute("messaging.operation.type", operation)
                .setAttribute("messaging.destination.name", topic);
        Optional.ofNullable(TraceHeaders.last(headers, BrokerHeaders.ID))
                .ifPresent(id -> span.setAttribute("messaging.message.id", id));
        Optional.ofNullable(TraceHeaders.last(headers, BrokerHeaders.JOB_TYPE))
                .ifPresent(type -> span.setAttribute("messaging.gq.job.type", type));
        return span;
    }

    private static void locate(Span span, int partition, long offset) {
        span.setAttribute("messaging.destination.partition.id", Integer.toString(partition))
                .setAttribute("messaging.gq.offset", offset);
    }
}
