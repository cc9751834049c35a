package io.gq.simulation.workload.amqp;

import com.rabbitmq.client.impl.AMQImpl;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.world.Draw;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Consumes one queue through any broker. While the faults last, it also requeues, rejects, stalls and disconnects. */
final class AmqpConsumer implements AutoCloseable {

    private static final Duration WAIT = Duration.ofSeconds(1);

    /** Longer than a lease. */
    private static final Duration STALL = Duration.ofSeconds(12);

    private final Router router;
    private final Stage stage;
    private final AmqpLedger ledger;
    private final @Nullable AmqpLedger deadLetters;
    private @Nullable AmqpSocket socket;

    /** @param deadLetters null if it must not reject */
    AmqpConsumer(Router router, AmqpLedger ledger, @Nullable AmqpLedger deadLetters) {
        this.router = router;
        this.stage = router.stage();
        this.ledger = ledger;
        this.deadLetters = deadLetters;
    }

    /** Handles deliveries until none arrives for a while. */
    void work() {
        try {
            AmqpSocket open = connected();
            while (socket != null) {
                handle(open, open.receive(WAIT));
            }
        } catch (SocketTimeoutException e) {
            stage.note(ledger.queue() + ": nothing to consume");
        } catch (IOException e) {
            stage.note(ledger.queue() + ": " + e.getMessage());
            close();
        }
    }

    private void handle(AmqpSocket open, AmqpSocket.Command command) throws IOException {
        if (!(command.method() instanceof AMQImpl.Basic.Deliver delivery)) {
            throw new AssertionError("A consumer of " + ledger.queue() + " received " + command.method());
        }
        // A dead letter is copied at least once, and each copy is a new message.
        ledger.delivered(
                command.body(), delivery.getRedelivered() || ledger.queue().equals(AmqpWorkload.DEAD));
        if (delivery.getRedelivered()) {
            stage.reached("amqp: message redelivered");
        }
        int choice = stage.running() ? stage.random().nextInt(100) : Integer.MAX_VALUE;
        if (choice < 2) {
            close();
        } else if (choice < 10) {
            open.send(new AMQImpl.Basic.Nack(delivery.getDeliveryTag(), false, true));
        } else if (choice < 20 && deadLetters != null) {
            deadLetters.sent(command.body());
            open.send(new AMQImpl.Basic.Reject(delivery.getDeliveryTag(), false));
        } else {
            if (choice == 20) {
                stage.pause(STALL);
            }
            ledger.acknowledged(command.body());
            open.send(new AMQImpl.Basic.Ack(delivery.getDeliveryTag(), false));
        }
    }

    private AmqpSocket connected() throws IOException {
        if (socket == null) {
            AmqpSocket opened = AmqpSocket.open(router.client(), router.anyBroker());
            try {
                opened.call(new AMQImpl.Basic.Qos(0, Draw.between(stage.random(), 1, 20), false));
                opened.call(new AMQImpl.Basic.Consume(0, ledger.queue(), "", false, false, false, false, Map.of()));
            } catch (IOException e) {
                opened.close();
                throw e;
            }
            socket = opened;
        }
        return socket;
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
