package io.gq.tests.amqp;

import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.FanoutExchange;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** The Spring AMQP application. See tests/amqp/check.sh. */
@SpringBootApplication(proxyBeanMethods = false)
public final class Shop {

    static final String EXCHANGE = "spring.shop";
    static final String ORDERS = "spring.orders";
    static final String DEAD_LETTERS = "spring.dead-letters";
    static final String SQUARES = "spring.squares";
    static final String HELD = "spring.held";

    public static void main(String[] args) {
        System.exit(SpringApplication.exit(SpringApplication.run(Shop.class, args)));
    }

    @Bean
    Declarables topology() {
        TopicExchange shop = new TopicExchange(EXCHANGE);
        FanoutExchange rejected = new FanoutExchange("spring.rejected");
        Queue orders = QueueBuilder.durable(ORDERS)
                .deadLetterExchange(rejected.getName())
                .build();
        Queue deadLetters = new Queue(DEAD_LETTERS);
        Queue squares = new Queue(SQUARES);
        Queue held = new Queue(HELD);
        return new Declarables(
                shop,
                rejected,
                orders,
                deadLetters,
                squares,
                held,
                BindingBuilder.bind(orders).to(shop).with("order.*"),
                BindingBuilder.bind(squares).to(shop).with("square"),
                BindingBuilder.bind(held).to(shop).with("hold"),
                BindingBuilder.bind(deadLetters).to(rejected));
    }
}
