package io.gq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class FailureLogTest {

    private final AtomicLong nanos = new AtomicLong();
    private final FailureLog failures = new FailureLog(nanos::get);
    private final Logger logger = (Logger) LoggerFactory.getLogger(Producer.class);
    private final ListAppender<ILoggingEvent> written = new ListAppender<>();

    @BeforeEach
    void listen() {
        written.start();
        logger.addAppender(written);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(written);
    }

    @Test
    void shouldTellEachReasonAtOnceAndThenOnceAMinute() {
        for (int i = 0; i < 1000; i++) {
            failures.failed("t", 2, new GqException(ErrorCode.UNKNOWN_TOPIC, "topic: t"));
        }
        failures.failed("t", 1, new GqException(ErrorCode.MESSAGE_TOO_LARGE, "record: 9 bytes"));
        assertThat(written.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        first -> assertThat(first).contains("topic=t", "UNKNOWN_TOPIC", "topic: t"),
                        second -> assertThat(second).contains("MESSAGE_TOO_LARGE", "record: 9 bytes"));

        nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        failures.failed("t", 2, new GqException(ErrorCode.UNKNOWN_TOPIC, "topic: t"));

        assertThat(written.list).hasSize(3);
        assertThat(written.list.get(2).getFormattedMessage()).contains("records=2", "suppressed=1998");
    }

    @Test
    void shouldSayNothingOfWhatFailsBecauseTheProducerWasClosed() {
        failures.failed("t", 1, new GqException(ErrorCode.SHUTTING_DOWN, "producer: closed"));

        assertThat(written.list).isEmpty();
    }
}
