package io.gq.tests.amqp;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.support.AmqpHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.stereotype.Component;

/** Consumes the shop's queues, and records what arrives. */
@Component
final class Listeners {

    final Set<String> shipped = ConcurrentHashMap.newKeySet();
    /** The queue and the reason in each dead letter's x-death header. */
    final Map<String, String> deaths = new ConcurrentHashMap<>();

    final Set<String> replyAddresses = ConcurrentHashMap.newKeySet();
    /** The redelivered flag of each delivery of the held message. */
    final List<Boolean> heldDeliveries = new CopyOnWriteArrayList<>();

    @RabbitListener(queues = Shop.ORDERS)
    void ship(@Payload String order, @Header(AmqpHeaders.RECEIVED_ROUTING_KEY) String routingKey) {
        if (routingKey.equals("order.invalid")) {
            throw new AmqpRejectAndDontRequeueException(order);
        }
        shipped.add(order);
    }

    @RabbitListener(queues = Shop.DEAD_LETTERS)
    void recordDeadLetter(@Payload String order, @Header("x-death") List<Map<String, Object>> history) {
        deaths.put(order, history.get(0).get("queue") + " " + history.get(0).get("reason"));
    }

    @RabbitListener(queues = Shop.SQUARES)
    String square(@Payload String number, @Header(AmqpHeaders.REPLY_TO) String replyAddress) {
        replyAddresses.add(replyAddress);
        return Integer.toString(Integer.parseInt(number) * Integer.parseInt(number));
    }

    /** Never acknowledges, so that the broker dies while a consumer holds a message. */
    @RabbitListener(queues = Shop.HELD, ackMode = "MANUAL")
    void hold(@Header(AmqpHeaders.REDELIVERED) boolean redelivered) {
        heldDeliveries.add(redelivered);
    }
}
