package io.gq.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.springframework.boot.CommandLineRunner;
import org.springframework.stereotype.Component;

/** Uses each feature before, during and after the kill of a broker. Calls may fail only during the kill. */
@Component
final class Scenario implements CommandLineRunner {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration LOAD_TIMEOUT = TIMEOUT.plusSeconds(180);
    private static final Path LOADED = Path.of("loaded");
    private static final Path KILLED = Path.of("killed");

    private interface Feature {
        void use(int number) throws Exception;
    }

    private final Client client;
    private final Listeners listeners;
    private final List<Feature> features = List.of(this::publish, this::deadLetter, this::transact, this::request);
    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicInteger replies = new AtomicInteger();
    private final AtomicInteger errors = new AtomicInteger();
    private final Set<String> confirmedValid = ConcurrentHashMap.newKeySet();
    private final Set<String> confirmedInvalid = ConcurrentHashMap.newKeySet();

    Scenario(Client client, Listeners listeners) {
        this.client = client;
        this.listeners = listeners;
    }

    @Override
    public void run(String... args) throws Exception {
        testFeatures("before");
        testFailover();
        testFeatures("after");
    }

    private void publish(int number) throws Exception {
        client.publish("order.valid", "valid-" + number);
        confirmedValid.add("valid-" + number);
    }

    private void deadLetter(int number) throws Exception {
        client.publish("order.invalid", "invalid-" + number);
        confirmedInvalid.add("invalid-" + number);
    }

    /** The commit follows the rollback to the same queue, so a message that escaped the rollback would arrive first. */
    private void transact(int number) {
        client.rollBack("rolled-back-" + number);
        List<String> orders = List.of("first-" + number, "second-" + number);
        client.commit(orders);
        confirmedValid.addAll(orders);
    }

    private void request(int number) throws Exception {
        assertThat(client.square(number)).isEqualTo(Integer.toString(number * number));
        replies.incrementAndGet();
    }

    private void testFeatures(String phase) throws Exception {
        for (Feature feature : features) {
            for (int i = 0; i < 10; i++) {
                feature.use(numbers.incrementAndGet());
            }
        }
        verifyDeliveries();
        System.out.printf("passed %s the kill: confirms, dead letters, transactions and direct reply-to%n", phase);
    }

    private void testFailover() throws Exception {
        client.publish("hold", "held");
        await(() -> assertThat(listeners.heldDeliveries).containsExactly(false));

        CountDownLatch started = new CountDownLatch(features.size());
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> loads = new ArrayList<>();
            for (Feature feature : features) {
                loads.add(threads.submit(() -> {
                    load(feature, started);
                    return null;
                }));
            }
            // A load that has failed reports its cause below.
            await(() -> assertThat(started.getCount() == 0 || loads.stream().anyMatch(Future::isDone))
                    .as("the load has started")
                    .isTrue());
            Files.createFile(LOADED);
            for (Future<?> load : loads) {
                load.get(LOAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }

        verifyDeliveries();
        await(() -> assertThat(listeners.heldDeliveries).startsWith(false, true));
        System.out.printf(
                "passed during the kill: all %d confirmed messages and %d dead letters arrived, all %d replies matched, and %d calls failed%n",
                confirmedValid.size(), confirmedInvalid.size(), replies.get(), errors.get());
    }

    /** Uses a feature until that has succeeded 30 times after the kill. */
    private void load(Feature feature, CountDownLatch started) throws Exception {
        for (int i = 0; i < 10; i++) {
            feature.use(numbers.incrementAndGet());
        }
        started.countDown();
        int sinceKill = 0;
        while (sinceKill < 30) {
            boolean killed = Files.exists(KILLED);
            try {
                feature.use(numbers.incrementAndGet());
                sinceKill += killed ? 1 : 0;
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                if (!Files.exists(LOADED)) {
                    throw e;
                }
                System.out.println("A call failed: " + e);
                errors.incrementAndGet();
            }
            Thread.sleep(100); // limits the rate
        }
    }

    private void verifyDeliveries() {
        await(() -> assertThat(listeners.shipped).containsAll(confirmedValid));
        await(() -> assertThat(listeners.deaths.keySet()).containsAll(confirmedInvalid));
        assertThat(listeners.shipped)
                .filteredOn(order -> order.startsWith("rolled-back-"))
                .isEmpty();
        assertThat(listeners.deaths.keySet()).allMatch(order -> order.startsWith("invalid-"));
        assertThat(listeners.deaths.values()).containsOnly(Shop.ORDERS + " rejected");
        // Spring silently uses temporary queues if the broker lacks direct reply-to.
        assertThat(listeners.replyAddresses).isNotEmpty().allMatch(to -> to.startsWith("amq.rabbitmq.reply-to."));
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().dontCatchUncaughtExceptions().atMost(TIMEOUT).untilAsserted(assertion);
    }
}
