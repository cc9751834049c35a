package io.gq.simulation.workload.amqp;

import static io.gq.simulation.workload.client.Checks.require;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.simulation.workload.client.Router;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Publishes with confirms through any broker, and reconnects after a failure. */
final class AmqpPublisher implements AutoCloseable {

    private final Router router;
    private final String name;
    private @Nullable AmqpSocket socket;
    private int connections;
    private long lastTag;

    AmqpPublisher(Router router, String name) {
        this.router = router;
        this.name = name;
    }

    /** Sends messages without waiting between them, and returns whether all were confirmed. */
    boolean publish(String exchange, String key, int count, List<AmqpLedger> targets) {
        try {
            AmqpSocket open = connected();
            NavigableMap<Long, String> unconfirmed = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                String body = name + "-" + connections + ":" + ++lastTag;
                unconfirmed.put(lastTag, body);
                targets.forEach(target -> target.sent(body));
                open.publish(exchange, key, body);
            }
            boolean all = true;
            while (!unconfirmed.isEmpty()) {
                Method method = open.receive().method();
                if (method instanceof AMQImpl.Basic.Ack ack) {
                    take(unconfirmed, ack.getDeliveryTag(), ack.getMultiple())
                            .forEach(body -> targets.forEach(target -> target.confirmed(body)));
                } else if (method instanceof AMQImpl.Basic.Nack nack) {
                    var unused = take(unconfirmed, nack.getDeliveryTag(), nack.getMultiple());
                    router.stage().reached("amqp: publish rejected");
                    all = false;
                } else {
                    throw new AssertionError("A publish to " + exchange + " with key '" + key + "' caused " + method);
                }
            }
            return all;
        } catch (IOException e) {
            router.stage().note(name + ": " + e.getMessage());
            close();
            return false;
        }
    }

    private static List<String> take(NavigableMap<Long, String> unconfirmed, long tag, boolean multiple) {
        require(unconfirmed.containsKey(tag), "Tag %s was confirmed twice, or never sent.", tag);
        Map<Long, String> covered = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
        List<String> bodies = List.copyOf(covered.values());
        covered.clear();
        return bodies;
    }

    private AmqpSocket connected() throws IOException {
        if (socket == null) {
            socket = AmqpSocket.open(router.client(), router.anyBroker());
            connections++;
            lastTag = 0;
            socket.call(new AMQImpl.Confirm.Select(false));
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
