package io.gq.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.RecordInterceptor;
import io.gq.client.admin.NewTopic;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.junit.GqBroker;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("node")
class GqTracingTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static GqBroker broker;

    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetrySdk telemetry = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build())
            .build();
    private final GqClient client = connect(GqTracing.create(telemetry));
    private final Producer producer = client.producer().build();

    @BeforeAll
    static void start() {
        broker = GqBroker.start(List.of("groups.shards=1"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @AfterEach
    void close() {
        client.close();
        telemetry.close();
    }

    @Test
    void shouldTraceFromTheCallerThroughAConsumerToTheNextTopic() throws InterruptedException {
        client.admin().createTopic(NewTopic.of("orders", 1, 1));
        client.admin().createTopic(NewTopic.of("bills", 1, 1));
        Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
        Context.root()
                .with(request)
                .wrap(() -> {
                    producer.sendAndWait(ProducerRecord.ofText("orders", "one"));
                })
                .run();
        Consumer consumer = client.consumer().build();
        consumer.subscribe("billing", List.of("orders"));
        Thread running =
                background(() -> consumer.run(record -> producer.sendAndWait(ProducerRecord.ofText("bills", "one"))));

        SpanData send = spans("send orders", 1).get(0);
        SpanData process = spans("process orders", 1).get(0);
        consumer.drain(PATIENCE);
        running.join();
        assertThat(send.getParentSpanContext()).isEqualTo(request.getSpanContext());
        assertFollows(process, send);
        assertThat(text(process, "messaging.consumer.group.name")).isEqualTo("billing");
        assertThat(spans("send bills", 1).get(0).getParentSpanId()).isEqualTo(process.getSpanId());
    }

    @Test
    void shouldKeepTheContextThroughDelayRetryAndRedrive() {
        client.queues()
                .createWithTopic(
                        NewQueue.builder("mail")
                                .attemptsMax(2)
                                .retryFirst(Duration.ofMillis(10))
                                .build(),
                        1);
        producer.sendAndWait(ProducerRecord.ofText("mail", "hello").deliverAfter(Duration.ofMillis(50)));
        AtomicInteger calls = new AtomicInteger();
        QueueConsumer worker = client.queueConsumer("mail").build();
        background(() -> worker.run(record -> {
            if (calls.incrementAndGet() <= 2) {
                throw new IOException("mailbox full");
            }
        }));
        await().atMost(PATIENCE).until(() -> client.queues().deadLetters("mail").redrive(DeadLetterFilter.ALL) == 1);

        List<SpanData> attempts = spans("process mail", 3);
        attempts.forEach(attempt -> assertFollows(attempt, spans("send mail", 1).get(0)));
        assertThat(attempts)
                .extracting(
                        span -> span.getAttributes().get(AttributeKey.longKey("messaging.gq.attempt")),
                        span -> span.getStatus().getStatusCode())
                .containsExactly(tuple(1L, StatusCode.ERROR), tuple(2L, StatusCode.ERROR), tuple(1L, StatusCode.UNSET));
        assertThat(attempts.get(0).getStatus().getDescription()).contains("mailbox full");
    }

    @Test
    void shouldTraceAJobThatIsSubmittedTwiceFailsAndIsRetried() {
        JobQueue jobs = client.jobs("render").create(1);
        NewJob job = NewJob.ofText("job-1", "scene").type("video");
        assertThat(jobs.submit(job).join()).isEqualTo(EnqueueResult.NEW);
        SpanData send = spans("send render", 1).get(0);
        assertThat(jobs.submit(job).join()).isEqualTo(EnqueueResult.KNOWN);
        List<String> current = new CopyOnWriteArrayList<>();
        JobWorker worker = jobs.worker()
                .handle(running -> {
                    current.add(Span.current().getSpanContext().getSpanId());
                    if (current.size() == 1) {
                        throw JobFailedException.permanent("no codec");
                    }
                    return "done";
                })
                .build();
        background(worker::run);
        assertThat(spans("process render", 1).get(0).getStatus().getDescription())
                .isEqualTo("no codec");
        await().atMost(PATIENCE).until(() -> jobs.retry("job-1", null));

        List<SpanData> attempts = spans("process render", 2);
        attempts.forEach(attempt -> assertFollows(attempt, send));
        assertThat(attempts).extracting(SpanData::getSpanId).isEqualTo(current);
        assertThat(attempts.get(1).getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(text(attempts.get(1), "messaging.message.id")).isEqualTo("job-1");
    }

    @Test
    void shouldTraceAParentThatWaitsForItsChildWithoutAnError() {
        JobQueue jobs = client.jobs("album").create(1);
        jobs.submit(NewJob.ofText("album-1", "").type("publish")).join();
        List<NewJob> photos = List.of(NewJob.ofText("photo", "").type("resize"));
        JobWorker worker = jobs.worker()
                .handle(
                        "publish",
                        job -> job.children("resize", photos).counts().batch())
                .handle("resize", job -> "done")
                .build();
        background(worker::run);

        assertThat(spans("process album", 3))
                .allMatch(span -> span.getStatus().getStatusCode() == StatusCode.UNSET)
                .extracting(SpanData::getTraceId)
                .containsOnly(spans("send album", 2).get(0).getTraceId());
    }

    @Test
    void shouldDeduplicateEqualRecordsFromDifferentTraces() {
        client.admin().createTopic(new NewTopic("payments", 1, 1, Map.of("deduplication_enabled", "true")));
        ProducerRecord payment = ProducerRecord.ofText("payments", "42");
        for (ProducerRecord record : List.of(payment, payment.deliverAfter(Duration.ofHours(1)))) {
            long first = producer.sendAndWait(record).offset();
            assertThat(producer.sendAndWait(record).offset()).isEqualTo(first);
            assertThat(producer.sendAndWait(record.header("currency", "EUR")).offset())
                    .isGreaterThan(first);
        }
        assertThat(spans("send payments", 6)).extracting(SpanData::getTraceId).doesNotHaveDuplicates();
    }

    @Test
    void shouldRecordAFailedSend() {
        assertThatThrownBy(() -> producer.sendAndWait(ProducerRecord.ofText("a/b", "x")))
                .isInstanceOf(GqException.class);
        assertThat(text(spans("send a/b", 1).get(0), "error.type")).isEqualTo("INVALID_TOPIC");
    }

    @Test
    void shouldOnlyLinkIfAskedAndIgnoreMalformedContext() {
        client.queues().createWithTopic(NewQueue.builder("linked").build(), 1);
        producer.sendAndWait(ProducerRecord.ofText("linked", "traced"));
        try (GqClient plain = GqClient.connect(broker.bootstrap());
                GqClient linking = connect(GqTracing.create(telemetry).linksOnly())) {
            plain.producer()
                    .build()
                    .sendAndWait(ProducerRecord.ofText("linked", "x").header("traceparent", new byte[] {-1, 0}));
            QueueConsumer worker = linking.queueConsumer("linked").build();
            background(() -> worker.run(record -> {}));

            assertThat(spans("process linked", 2))
                    .noneMatch(span -> span.getParentSpanContext().isValid())
                    .flatExtracting(SpanData::getLinks)
                    .extracting(link -> link.getSpanContext().getSpanId())
                    .containsExactly(spans("send linked", 1).get(0).getSpanId());
        }
    }

    @Test
    void shouldReplaceCopiedContextAndLeaveSchedulesAlone() {
        GqTracing tracing = GqTracing.create(telemetry);
        ProducerRecord first = tracing.onSend(ProducerRecord.ofText("t", "x")).record();
        assertThat(tracing.onSend(first).record().headers()).hasSize(1).isNotEqualTo(first.headers());
        ProducerRecord schedule = ProducerRecord.ofText("t", "x").every(Duration.ofHours(1));
        assertThat(tracing.onSend(schedule).record()).isSameAs(schedule);
    }

    @Test
    void shouldRunJobsDespiteABrokenInterceptor() {
        RecordInterceptor broken = new RecordInterceptor() {
            @Override
            public Sending onSend(ProducerRecord record) {
                throw new IllegalStateException("broken");
            }

            @Override
            public Processing onProcess(ConsumedRecord record, String subscriber, int attempt) {
                throw new IllegalStateException("broken");
            }
        };
        try (GqClient other = connect(broken)) {
            JobQueue jobs = other.jobs("sturdy").create(1);
            jobs.submit(NewJob.ofText("1", "x")).join();
            background(jobs.worker().handle(job -> "done").build()::run);
            assertThat(jobs.await("1", PATIENCE).orElseThrow().state()).isEqualTo(JobState.COMPLETED);
        }
    }

    private static void assertFollows(SpanData process, SpanData send) {
        assertThat(process.getTraceId()).isEqualTo(send.getTraceId());
        assertThat(process.getParentSpanId()).isEqualTo(send.getSpanId());
        assertThat(process.getLinks())
                .extracting(LinkData::getSpanContext)
                .extracting(SpanContext::getSpanId)
                .containsExactly(send.getSpanId());
    }

    private List<SpanData> spans(String name, int count) {
        return await().atMost(PATIENCE)
                .until(
                        () -> exporter.getFinishedSpanItems().stream()
                                .filter(span -> span.getName().equals(name))
                                .toList(),
                        found -> found.size() == count);
    }

    private static String text(SpanData span, String attribute) {
        return String.valueOf(span.getAttributes().get(AttributeKey.stringKey(attribute)));
    }

    private static GqClient connect(RecordInterceptor interceptor) {
        return GqClient.builder()
                .bootstrap(broker.bootstrap())
                .interceptor(interceptor)
                .build();
    }

    private static Thread background(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
