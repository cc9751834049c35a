package io.gq.tests.amqp;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.transaction.RabbitTransactionManager;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/** Sends the shop's messages. A method throws unless the broker or the listener has responded with success. */
@Component
final class Client implements AutoCloseable {

    /** A reply is lost with its connection, and only a timeout reveals that. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final RabbitTemplate template;
    /** A channel cannot have both confirms and transactions, and Spring enables confirms for a connection factory. */
    private final CachingConnectionFactory unconfirmed = new CachingConnectionFactory();

    private final RabbitTemplate transacted = new RabbitTemplate(unconfirmed);
    private final TransactionTemplate transactions = new TransactionTemplate(new RabbitTransactionManager(unconfirmed));

    Client(RabbitTemplate template, @Value("${spring.rabbitmq.addresses}") String addresses) {
        this.template = template;
        template.setReplyTimeout(TIMEOUT.toMillis());
        unconfirmed.setAddresses(addresses);
        // Otherwise it may connect to a broker that is not killed.
        unconfirmed.setAddressShuffleMode(CachingConnectionFactory.AddressShuffleMode.NONE);
        transacted.setChannelTransacted(true);
    }

    void publish(String routingKey, String order) throws InterruptedException, ExecutionException, TimeoutException {
        CorrelationData correlation = new CorrelationData();
        template.convertAndSend(Shop.EXCHANGE, routingKey, order, correlation);
        CorrelationData.Confirm confirm = correlation.getFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (!confirm.ack()) {
            throw new AmqpException(order + " was not confirmed: " + confirm.reason());
        }
    }

    void commit(List<String> orders) {
        transactions.executeWithoutResult(
                status -> orders.forEach(order -> transacted.convertAndSend(Shop.EXCHANGE, "order.valid", order)));
    }

    void rollBack(String order) {
        transactions.executeWithoutResult(status -> {
            transacted.convertAndSend(Shop.EXCHANGE, "order.valid", order);
            status.setRollbackOnly();
        });
    }

    Object square(int number) throws TimeoutException {
        Object reply = template.convertSendAndReceive(Shop.EXCHANGE, "square", Integer.toString(number));
        if (reply == null) {
            throw new TimeoutException("Request " + number + " received no reply.");
        }
        return reply;
    }

    @Override
    public void close() {
        unconfirmed.destroy();
    }
}
