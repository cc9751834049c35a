package io.gq.amqp.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.service.VirtualHost;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Translates a channel's methods for exchanges, queues and bindings. A result is null if the client wants no response. */
final class Declarations {

    private final VirtualHost host;

    /** What an empty name of a queue stands for. It is set before the channel's next command runs. */
    private volatile String lastQueue = "";

    Declarations(VirtualHost host) {
        this.host = host;
    }

    String queueName(String given) {
        if (given.isEmpty() && lastQueue.isEmpty()) {
            throw ReplyCode.NOT_FOUND.because("no previously declared queue");
        }
        return given.isEmpty() ? lastQueue : clean(given);
    }

    CompletableFuture<@Nullable Method> call(Method method) {
        return switch (method.protocolClassId()) {
            case AMQImpl.Exchange.INDEX -> onExchange(method);
            case AMQImpl.Queue.INDEX -> onQueue(method);
            default -> throw unexpected(method);
        };
    }

    private CompletableFuture<@Nullable Method> onExchange(Method method) {
        if (method instanceof AMQImpl.Exchange.Declare declare) {
            return respond(declareExchange(declare), declare.getNowait(), done -> new AMQImpl.Exchange.DeclareOk());
        } else if (method instanceof AMQImpl.Exchange.Delete delete) {
            return respond(
                    host.deleteExchange(clean(delete.getExchange()), delete.getIfUnused()),
                    delete.getNowait(),
                    done -> new AMQImpl.Exchange.DeleteOk());
        } else if (method instanceof AMQImpl.Exchange.Bind bind) {
            var binding = new VirtualHost.Binding(
                    clean(bind.getSource()),
                    clean(bind.getDestination()),
                    false,
                    bind.getRoutingKey(),
                    orEmpty(bind.getArguments()));
            return respond(host.bind(binding), bind.getNowait(), done -> new AMQImpl.Exchange.BindOk());
        } else if (method instanceof AMQImpl.Exchange.Unbind unbind) {
            var binding = new VirtualHost.Binding(
                    clean(unbind.getSource()),
                    clean(unbind.getDestination()),
                    false,
                    unbind.getRoutingKey(),
                    orEmpty(unbind.getArguments()));
            return respond(host.unbind(binding), unbind.getNowait(), done -> new AMQImpl.Exchange.UnbindOk());
        }
        throw unexpected(method);
    }

    private CompletableFuture<Void> declareExchange(AMQImpl.Exchange.Declare declare) {
        String name = clean(declare.getExchange());
        if (declare.getPassive()) {
            host.requireExchange(name);
            return completedFuture(null);
        }
        return host.declareExchange(new VirtualHost.Exchange(
                name,
                declare.getType(),
                declare.getDurable(),
                declare.getAutoDelete(),
                declare.getInternal(),
                orEmpty(declare.getArguments())));
    }

    private CompletableFuture<@Nullable Method> onQueue(Method method) {
        if (method instanceof AMQImpl.Queue.Declare declare) {
            return respond(
                    declareQueue(declare),
                    declare.getNowait(),
                    queue -> new AMQImpl.Queue.DeclareOk(queue.name(), count(queue.messages()), queue.consumers()));
        } else if (method instanceof AMQImpl.Queue.Delete delete) {
            return respond(
                    host.deleteQueue(queueName(delete.getQueue()), delete.getIfUnused(), delete.getIfEmpty()),
                    delete.getNowait(),
                    messages -> new AMQImpl.Queue.DeleteOk(count(messages)));
        } else if (method instanceof AMQImpl.Queue.Purge purge) {
            return respond(
                    host.purge(queueName(purge.getQueue())),
                    purge.getNowait(),
                    messages -> new AMQImpl.Queue.PurgeOk(count(messages)));
        } else if (method instanceof AMQImpl.Queue.Bind bind) {
            return respond(
                    host.bind(binding(bind.getExchange(), bind.getQueue(), bind.getRoutingKey(), bind.getArguments())),
                    bind.getNowait(),
                    done -> new AMQImpl.Queue.BindOk());
        } else if (method instanceof AMQImpl.Queue.Unbind unbind) {
            return respond(
                    host.unbind(binding(
                            unbind.getExchange(), unbind.getQueue(), unbind.getRoutingKey(), unbind.getArguments())),
                    false,
                    done -> new AMQImpl.Queue.UnbindOk());
        }
        throw unexpected(method);
    }

    private CompletableFuture<VirtualHost.QueueStatus> declareQueue(AMQImpl.Queue.Declare declare) {
        CompletableFuture<VirtualHost.QueueStatus> declared = declare.getPassive()
                ? host.inspectQueue(queueName(declare.getQueue()))
                : host.declareQueue(new VirtualHost.Queue(
                        clean(declare.getQueue()),
                        declare.getDurable(),
                        declare.getExclusive(),
                        declare.getAutoDelete(),
                        orEmpty(declare.getArguments())));
        return declared.thenApply(queue -> {
            lastQueue = queue.name();
            return queue;
        });
    }

    private VirtualHost.Binding binding(
            String exchange, String queue, String routingKey, @Nullable Map<String, Object> arguments) {
        String name = queueName(queue);
        return new VirtualHost.Binding(
                clean(exchange),
                name,
                true,
                queue.isEmpty() && routingKey.isEmpty() ? name : routingKey,
                orEmpty(arguments));
    }

    private static <T> CompletableFuture<@Nullable Method> respond(
            CompletableFuture<T> result, boolean nowait, Function<T, Method> response) {
        return result.thenApply(value -> nowait ? null : response.apply(value));
    }

    /** RabbitMQ removes line breaks from names. */
    private static String clean(String name) {
        return name.replace("\r", "").replace("\n", "");
    }

    private static int count(long messages) {
        return (int) Math.min(Integer.MAX_VALUE, messages);
    }

    private static Map<String, Object> orEmpty(@Nullable Map<String, Object> arguments) {
        return arguments == null ? Map.of() : arguments;
    }

    private static AmqpException unexpected(Method method) {
        return ReplyCode.COMMAND_INVALID.because("unexpected method '" + method.protocolMethodName() + "'");
    }
}
