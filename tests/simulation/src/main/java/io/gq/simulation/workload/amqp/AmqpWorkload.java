package io.gq.simulation.workload.amqp;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.ExchangesGrpc;
import io.gq.proto.v1.ListTemporaryQueuesRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.world.Draw;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Fans messages out to two queues, of which one has a dead-letter exchange, and publishes to a third through bindings that are new. */
public final class AmqpWorkload implements Workload {

    static final String DEAD = "amqp-dead";

    private static final String FANOUT = "amqp-events";
    private static final String DIRECT = "amq.direct";

    private final Stage stage;
    private final Router router;
    private final AmqpLedger work = new AmqpLedger("amqp-work");
    private final AmqpLedger copies = new AmqpLedger("amqp-copies");
    private final AmqpLedger bound = new AmqpLedger("amqp-bound");
    private final AmqpLedger dead = new AmqpLedger(DEAD);
    private int keys;

    public AmqpWorkload(Stage stage) {
        this.stage = stage;
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        Checks.eventually(
                stage,
                () -> "AMQP's queues are declared",
                () -> declare(
                        new AMQImpl.Exchange.Declare(0, FANOUT, "fanout", false, true, false, false, false, Map.of()),
                        queue(work, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", DEAD)),
                        queue(copies, Map.of()),
                        queue(bound, Map.of()),
                        queue(dead, Map.of()),
                        binding(work, FANOUT, ""),
                        binding(copies, FANOUT, "")));
    }

    private static Method queue(AmqpLedger queue, Map<String, Object> arguments) {
        return new AMQImpl.Queue.Declare(0, queue.queue(), false, true, false, false, false, new TreeMap<>(arguments));
    }

    private static Method binding(AmqpLedger queue, String exchange, String key) {
        return new AMQImpl.Queue.Bind(0, queue.queue(), exchange, key, false, Map.of());
    }

    /** Returns whether all have succeeded. */
    private boolean declare(Method... methods) {
        try (AmqpSocket socket = AmqpSocket.open(router.client(), router.anyBroker())) {
            for (Method method : methods) {
                socket.call(method);
            }
            return true;
        } catch (IOException e) {
            stage.note("amqp declaration: " + e.getMessage());
            return false;
        }
    }

    @Override
    public void start() {
        for (int number = 0; number < 2; number++) {
            AmqpPublisher publisher = new AmqpPublisher(new Router(stage), "p" + number);
            repeat(
                    "amqp-publisher-" + number,
                    Duration.ofMillis(900),
                    () -> publisher.publish(FANOUT, "", Draw.between(stage.random(), 1, 6), List.of(work, copies)),
                    publisher::close);
            consume("amqp-worker-" + number, new AmqpConsumer(new Router(stage), work, dead));
        }
        consume("amqp-reader", new AmqpConsumer(new Router(stage), copies, null));
        AmqpPublisher publisher = new AmqpPublisher(new Router(stage), "b");
        repeat("amqp-binder", Duration.ofSeconds(3), () -> bindAndPublish(publisher), publisher::close);
    }

    private void consume(String name, AmqpConsumer consumer) {
        repeat(name, Duration.ofMillis(200), consumer::work, consumer::close);
    }

    /** A connection that stayed open would keep its messages from the last consumers. */
    private void repeat(String name, Duration meanInterval, Runnable step, Runnable close) {
        stage.spawn(name, () -> {
            while (stage.running()) {
                step.run();
                stage.think(meanInterval);
            }
            close.run();
        });
    }

    /** The publisher is usually connected to another broker, which must know the binding as soon as its creation has returned. */
    private void bindAndPublish(AmqpPublisher publisher) {
        String key = "key-" + keys++;
        Method temporary = new AMQImpl.Queue.Declare(0, "", false, false, true, false, false, Map.of());
        if (declare(temporary, binding(bound, DIRECT, key))) {
            var unused = publisher.publish(DIRECT, key, 1, List.of(bound));
        }
    }

    @Override
    public void verify() {
        try (AmqpPublisher last = new AmqpPublisher(router, "last")) {
            Checks.eventually(
                    stage,
                    () -> "a last AMQP message is confirmed",
                    () -> last.publish(FANOUT, "", 1, List.of(work, copies)));
        }
        List<AmqpConsumer> consumers = Stream.of(work, copies, bound, dead)
                .map(queue -> new AmqpConsumer(router, queue, null))
                .toList();
        Checks.eventually(stage, () -> "these confirmed messages are delivered: " + owed(), () -> {
            consumers.forEach(AmqpConsumer::work);
            return owed().isEmpty();
        });
        consumers.forEach(AmqpConsumer::close);
        for (AmqpLedger queue : List.of(work, copies, bound)) {
            queue.checkStored(
                    Log.read(router, new TopicPartition(queue.queue(), 0))
                            .requireSameOnReplicas(router)
                            .records()
                            .stream()
                            .map(StoredRecord::value)
                            .toList());
        }
        Checks.eventually(
                stage,
                () -> "no exclusive queue outlives its connection",
                () -> router.atAny(
                                        ExchangesGrpc.getListTemporaryQueuesMethod(),
                                        ListTemporaryQueuesRequest.getDefaultInstance())
                                .getQueuesCount()
                        == 0);
    }

    private List<String> owed() {
        return Stream.of(work.owed(dead), copies.owed(copies), bound.owed(bound))
                .flatMap(List::stream)
                .toList();
    }
}
