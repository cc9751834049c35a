package io.gq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobMiddleware;
import io.gq.client.jobs.RunningJob;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;

class InMemoryJobsTest {

    private final ApplicationContextRunner application =
            Applications.withoutBroker().withUserConfiguration(InMemoryJobs.class, Shop.class);

    record Cart(String customer) {}

    static class Shop {
        final List<String> seen = new ArrayList<>();
        private final JobTemplate jobs;

        Shop(JobTemplate jobs) {
            this.jobs = jobs;
        }

        @JobHandler("charge")
        int charge(Cart cart, RunningJob job) {
            if (job.attempt() == 1) {
                throw new RetryAfterException(Duration.ofDays(1), "The bank is closed.");
            }
            jobs.queue("depot").enqueue("ship", cart);
            return job.attempt();
        }

        @JobHandler(value = "ship", queue = "depot")
        void ship(Cart cart) {
            seen.add("shipped to " + cart.customer());
        }

        @JobHandler("print")
        void print() throws IOException {
            throw new IOException("no printer");
        }

        @JobHandler("summary")
        long summary(BatchCounts counts) {
            return counts.dead();
        }

        @Bean
        @Order(2)
        JobMiddleware inner() {
            return (job, next) -> {
                seen.add("inner");
                try {
                    return next.handle(job);
                } catch (IOException e) {
                    throw new PermanentFailureException(e.getMessage());
                }
            };
        }

        @Bean
        @Order(1)
        JobMiddleware outer() {
            return (job, next) -> {
                seen.add("outer");
                return next.handle(job);
            };
        }

        @EventListener
        void on(JobEvent event) {
            seen.add(event.kind()
                    + event.failure()
                            .map(e -> " " + e.getClass().getSimpleName())
                            .orElse(""));
            throw new IllegalStateException("This must not affect the job.");
        }
    }

    @Test
    void shouldRecordJobsAndRunThemOnlyOnRequest() {
        application.run(context -> {
            InMemoryJobs memory = context.getBean(InMemoryJobs.class);
            JobHandle job = context.getBean(JobTemplate.class).enqueue("charge", new Cart("ada"));
            assertThat(context.getBean(Shop.class).seen).isEmpty();
            assertThat(memory.payloads("charge", Cart.class)).containsExactly(new Cart("ada"));

            assertThat(memory.runAll())
                    .extracting(JobEvent::kind)
                    .containsExactly(JobEvent.Kind.FAILED, JobEvent.Kind.COMPLETED, JobEvent.Kind.COMPLETED);

            assertThat(job.await(int.class, Duration.ZERO)).isEqualTo(2);
            assertThat(context.getBean(Shop.class).seen).contains("shipped to ada");
            assertThat(context.getBeanFactory().containsSingleton("gqClient")).isFalse();
            assertThat(context).doesNotHaveBean("gqHealthIndicator");
            memory.clear();
            assertThat(job.status()).isEmpty();
        });
    }

    @Test
    void shouldRunMiddlewareInOrderAndPublishEvents() {
        application.run(context -> {
            JobHandle job = context.getBean(JobTemplate.class).enqueue("print", null);

            assertThatExceptionOfType(JobResultException.class)
                    .isThrownBy(() -> job.await(Void.class, Duration.ZERO))
                    .withMessageContaining("no printer");
            assertThat(context.getBean(Shop.class).seen)
                    .containsExactly("STARTED", "outer", "inner", "FAILED PermanentFailureException");
        });
    }

    @Test
    void shouldRunABatch() {
        application.run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);

            assertThat(jobs.enqueueBatch("may", List.of(jobs.newJob("print", null)), jobs.newJob("summary", null))
                            .await(int.class, Duration.ZERO))
                    .isOne();
        });
    }
}
