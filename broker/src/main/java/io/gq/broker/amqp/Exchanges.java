package io.gq.broker.amqp;

import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.model.Tables;
import io.gq.amqp.service.VirtualHost;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.security.Operation;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.ChangeAmqp;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** One connection's operations on exchanges and bindings. */
final class Exchanges {

    /** Names with this prefix are the broker's. */
    static final String RESERVED = "amq.";

    private static final String ALTERNATE = "alternate-exchange";
    private static final String DELAYED = "x-delayed-message";

    private final AmqpContext context;
    private final TopologyChanges changes;
    private final AmqpNames names;
    private final Access access;

    Exchanges(AmqpContext context, TopologyChanges changes, AmqpNames names, Access access) {
        this.context = context;
        this.changes = changes;
        this.names = names;
        this.access = access;
    }

    /** Checks the permission first, so that a denied caller does not learn which exchanges exist. */
    AmqpExchange require(String name, Operation operation) {
        String qualified = names.qualify(name);
        access.check(operation, qualified);
        return context.topology()
                .exchange(qualified)
                .orElseThrow(() -> ReplyCode.NOT_FOUND.because("no " + names.describe("exchange", name)));
    }

    static void rejectDefault(String name) {
        if (name.isEmpty()) {
            throw ReplyCode.ACCESS_REFUSED.because("operation not permitted on the default exchange");
        }
    }

    CompletableFuture<Void> declare(VirtualHost.Exchange declared) {
        rejectDefault(declared.name());
        AmqpExchange wanted = parse(declared);
        if (context.topology().exchange(wanted.getName()).isEmpty()) {
            if (declared.name().startsWith(RESERVED)) {
                throw ReplyCode.ACCESS_REFUSED.because(
                        "exchange name '" + declared.name() + "' contains reserved prefix 'amq.*'");
            }
            access.check(Operation.CREATE, wanted.getName());
            if (wanted.hasAlternate()) {
                access.check(Operation.READ, wanted.getName());
                access.check(Operation.WRITE, wanted.getAlternate());
            }
        } else {
            access.conceal(Operation.CREATE, wanted.getName(), wanted.getName());
            requireEquivalent(declared.name(), wanted, require(declared.name(), Operation.DESCRIBE));
            return changes.awaitEverywhere();
        }
        return changes.apply(ChangeAmqp.newBuilder().setDeclareExchange(wanted))
                .thenRun(() -> context.topology()
                        .exchange(wanted.getName())
                        .ifPresent(current -> requireEquivalent(declared.name(), wanted, current)));
    }

    private AmqpExchange parse(VirtualHost.Exchange declared) {
        boolean delayed = declared.type().equals(DELAYED);
        String type = delayed
                ? Objects.requireNonNullElse(Tables.text(declared.arguments().get("x-delayed-type")), "")
                : declared.type();
        if (!Exchange.TYPES.contains(type)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    delayed
                            ? "Invalid argument, 'x-delayed-type' must be an existing exchange type"
                            : "unknown exchange type '" + type + "'");
        }
        AmqpExchange.Builder exchange = AmqpExchange.newBuilder()
                .setName(names.qualify(declared.name()))
                .setType(type)
                .setDelayed(delayed)
                .setDurable(declared.durable())
                .setAutoDelete(declared.autoDelete())
                .setInternal(declared.internal());
        if (declared.arguments().containsKey(ALTERNATE)) {
            String alternate = Tables.text(declared.arguments().get(ALTERNATE));
            if (alternate == null || alternate.isEmpty()) {
                throw ReplyCode.PRECONDITION_FAILED.because(
                        "invalid arg '" + ALTERNATE + "' for " + names.describe("exchange", declared.name())
                                + ": expected the name of an exchange other than the default");
            }
            exchange.setAlternate(names.qualify(alternate));
        }
        return exchange.build();
    }

    private void requireEquivalent(String name, AmqpExchange received, AmqpExchange current) {
        String description = names.describe("exchange", name);
        Equivalence.check("type", description, typeOf(received), typeOf(current));
        Equivalence.check("durable", description, received.getDurable(), current.getDurable());
        Equivalence.check("auto_delete", description, received.getAutoDelete(), current.getAutoDelete());
        Equivalence.check("internal", description, received.getInternal(), current.getInternal());
        Equivalence.check(
                ALTERNATE,
                description,
                received.hasAlternate() ? received.getAlternate() : null,
                current.hasAlternate() ? current.getAlternate() : null);
    }

    private static String typeOf(AmqpExchange exchange) {
        return exchange.getDelayed() ? DELAYED + " (" + exchange.getType() + ")" : exchange.getType();
    }

    CompletableFuture<Void> delete(String name, boolean ifUnused) {
        rejectDefault(name);
        if (name.startsWith(RESERVED) || Exchange.predeclaredType(name).isPresent()) {
            throw ReplyCode.ACCESS_REFUSED.because(
                    "deletion of system " + names.describe("exchange", name) + " not allowed");
        }
        access.check(Operation.DELETE, names.qualify(name));
        return changes.apply(ChangeAmqp.newBuilder()
                .setDeleteExchange(ChangeAmqp.DeleteExchange.newBuilder()
                        .setName(names.qualify(name))
                        .setIfUnused(ifUnused)));
    }

    /** The caller has checked a destination that is a queue. */
    CompletableFuture<Void> bind(VirtualHost.Binding binding) {
        rejectDefault(binding.source());
        AmqpExchange source = require(binding.source(), Operation.READ);
        if (!binding.toQueue()) {
            rejectDefault(binding.destination());
            var unused = require(binding.destination(), Operation.WRITE);
        }
        if (!Routing.canMatch(source, binding(binding))) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "invalid x-match field value (expected: " + String.join(", ", Binding.MATCHES) + ")");
        }
        record("create-binding", binding(binding), false);
        return changes.apply(ChangeAmqp.newBuilder().setBind(TopologyMessages.toProto(binding(binding))));
    }

    /** The caller has checked a destination that is a queue. */
    CompletableFuture<Void> unbind(VirtualHost.Binding binding) {
        rejectDefault(binding.source());
        access.check(Operation.READ, names.qualify(binding.source()));
        if (!binding.toQueue()) {
            rejectDefault(binding.destination());
            access.check(Operation.WRITE, names.qualify(binding.destination()));
        }
        record("delete-binding", binding(binding), true);
        return changes.apply(ChangeAmqp.newBuilder().setUnbind(TopologyMessages.toProto(binding(binding))));
    }

    /** Repeated declarations and the bindings of temporary queues would flood the audit log. */
    private void record(String operation, Binding binding, boolean existed) {
        boolean temporary = binding.toQueue()
                && context.topology().queue(binding.destination()).isPresent();
        if (!temporary && context.topology().has(TopologyMessages.toProto(binding)) == existed) {
            access.record(operation, binding.source(), binding.toString());
        }
    }

    private Binding binding(VirtualHost.Binding given) {
        Map<String, String> arguments = new HashMap<>();
        given.arguments().forEach((name, value) -> arguments.put(name, Tables.argument(value)));
        return new Binding(
                names.qualify(given.source()),
                given.routingKey(),
                names.qualify(given.destination()),
                given.toQueue(),
                arguments);
    }
}
