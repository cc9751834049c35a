package io.gq.broker.amqp;

import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import java.util.HashMap;
import java.util.Map;

/** Converts exchanges and bindings to and from the messages in which they are stored and sent. */
final class TopologyMessages {

    private TopologyMessages() {}

    static AmqpExchange toProto(Exchange exchange) {
        AmqpExchange.Builder message = AmqpExchange.newBuilder()
                .setName(exchange.name())
                .setType(exchange.type())
                .setDurable(exchange.durable())
                .setAutoDelete(exchange.autoDelete())
                .setInternal(exchange.internal())
                .setDelayed(exchange.delayed());
        return (exchange.alternate().isEmpty() ? message : message.setAlternate(exchange.alternate())).build();
    }

    static Exchange fromProto(AmqpExchange exchange) {
        return new Exchange(
                exchange.getName(),
                exchange.getType(),
                exchange.getDurable(),
                exchange.getAutoDelete(),
                exchange.getInternal(),
                exchange.getAlternate(),
                exchange.getDelayed());
    }

    static AmqpBinding toProto(Binding binding) {
        AmqpBinding.Builder message = AmqpBinding.newBuilder()
                .setSource(binding.source())
                .setRoutingKey(binding.routingKey())
                .setDestination(binding.destination())
                .setToQueue(binding.toQueue());
        binding.arguments()
                .forEach((name, value) ->
                        message.addArgumentsBuilder().setName(name).setValue(value));
        return message.build();
    }

    static Binding fromProto(AmqpBinding binding) {
        Map<String, String> arguments = new HashMap<>();
        binding.getArgumentsList().forEach(argument -> arguments.put(argument.getName(), argument.getValue()));
        return new Binding(
                binding.getSource(),
                binding.getRoutingKey(),
                binding.getDestination(),
                binding.getToQueue(),
                arguments);
    }
}
