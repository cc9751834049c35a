package io.gq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gq.client.jobs.testing.TestJob;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

class StepsTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final Payment PAYMENT = new Payment("007", LocalDate.of(2030, 1, 2));

    private final List<String> observed = new ArrayList<>();
    private final ApplicationContextRunner application = Applications.withoutBroker()
            .withUserConfiguration(InMemoryJobs.class, Shop.class)
            .withBean(ObservationRegistry.class, this::registry);

    record Payment(String code, LocalDate day) {}

    record Approval(String by) {}

    record Receipt(List<Payment> payments, List<Integer> weights, String approver) {}

    static class Shop {
        int charges;
        private final JobTemplate jobs;

        Shop(JobTemplate jobs) {
            this.jobs = jobs;
        }

        @JobHandler(value = "order", queue = "depot")
        Receipt order(List<String> items, Steps steps) {
            List<Payment> payments = steps.step("charge", new ParameterizedTypeReference<List<Payment>>() {}, () -> {
                charges++;
                return List.of(PAYMENT);
            });
            Steps.Children weighed = steps.children(
                    "weigh",
                    items.stream()
                            .map(item -> jobs.newJob("weigh", item).key(item))
                            .toList());
            String approver = steps.waitFor("approval", Approval.class, DAY)
                    .map(Approval::by)
                    .orElse("nobody");
            return new Receipt(
                    payments,
                    weighed.jobs().stream()
                            .map(child -> child.await(Integer.class, Duration.ZERO))
                            .toList(),
                    approver);
        }

        @JobHandler(value = "weigh", queue = "depot")
        int weigh(String item) {
            return item.length();
        }

        @JobHandler("confirm")
        boolean confirm(Steps steps) {
            assertThat(steps.step("nothing", String.class, () -> null)).isNull();
            return steps.waitFor("confirmed", Boolean.class, DAY).orElse(false);
        }

        @JobHandler("unwritable")
        void unwritable(Steps steps) {
            steps.step("load", Object.class, Object::new);
        }
    }

    private ObservationRegistry registry() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStop(Observation.Context context) {
                var outcome = context.getLowCardinalityKeyValue("outcome");
                observed.add((outcome == null ? "enqueue" : outcome.getValue())
                        + (context.getError() == null ? "" : " with an error"));
            }
        });
        return registry;
    }

    @Test
    void shouldRunAWorkflowWithTypedValuesAndObserveNoError() {
        application.run(context -> {
            JobHandle order =
                    context.getBean(JobTemplate.class).queue("depot").enqueue("order", List.of("pen", "lamp"));
            context.getBean(InMemoryJobs.class).runAll();
            assertThatIllegalArgumentException().isThrownBy(() -> order.signal("approval", new Object()));

            order.signal("approval", new Approval("ada"));

            assertThat(order.await(Receipt.class, Duration.ZERO))
                    .isEqualTo(new Receipt(List.of(PAYMENT), List.of(3, 4), "ada"));
            assertThat(context.getBean(Shop.class).charges).isOne();
            assertThat(observed)
                    .containsExactly("enqueue", "enqueue", "waiting", "completed", "completed", "waiting", "completed");
        });
    }

    @Test
    void shouldFailAJobWhoseValueCannotBeWrittenOrRead() {
        application.run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            JobHandle unwritable = jobs.enqueue("unwritable", null);
            JobHandle unreadable = jobs.enqueue("confirm", null);
            unreadable.signal("confirmed", new Approval("ada"));

            assertThatExceptionOfType(JobResultException.class)
                    .isThrownBy(() -> unwritable.await(Void.class, Duration.ZERO))
                    .withMessageContaining("step 'load' cannot be stored");
            assertThatExceptionOfType(JobResultException.class)
                    .isThrownBy(() -> unreadable.await(Boolean.class, Duration.ZERO))
                    .withMessageContaining("signal 'confirmed' cannot be read");
            assertThat(observed)
                    .containsExactly("enqueue", "enqueue", "rejected with an error", "rejected with an error");
        });
    }

    @Test
    void shouldNotTurnASignalOfNullIntoTrue() {
        application.run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            JobHandle undecided = jobs.enqueue("confirm", null);
            JobHandle confirmed = jobs.enqueue("confirm", null);

            undecided.signal("confirmed", null);
            confirmed.signal("confirmed");

            assertThat(undecided.await(Boolean.class, Duration.ZERO)).isFalse();
            assertThat(confirmed.await(Boolean.class, Duration.ZERO)).isTrue();
        });
    }

    @Test
    void shouldReturnTheResultOfTheJobThatHasSupersededOne() {
        application.run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class).queue("depot");
            JobHandle first =
                    jobs.enqueue(jobs.newJob("weigh", "pen").key("cart").debounce(DAY));
            jobs.enqueue(jobs.newJob("weigh", "pen and ink").key("cart").debounce(DAY));

            assertThat(first.await(int.class, Duration.ZERO)).isEqualTo(11);
            assertThat(observed).containsExactly("enqueue", "enqueue", "completed");
        });
    }

    @Test
    void shouldCallAHandlerDirectlyWithAPresetSignal() {
        application.run(context -> {
            TestJob job = TestJob.of(context.getBean(JobTemplate.class).newJob("confirm", null));
            Steps steps = context.getBean(InMemoryJobs.class)
                    .steps(job.signal("confirmed").build());

            assertThat(context.getBean(Shop.class).confirm(steps)).isTrue();
        });
    }

    @EnableTransactionManagement
    static class Transactions {}

    static class Ledger {
        @Transactional
        @JobHandler("book")
        void book(Steps steps) {
            steps.sleep("pause", DAY);
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldWarnAboutATransactionAroundAWorkflow(CapturedOutput output) {
        application
                .withUserConfiguration(Transactions.class, Ledger.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .containsOnlyOnce("move @Transactional into the steps")
                .contains("Ledger.book");
    }
}
