package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.amqp.TemporaryQueue;
import io.gq.core.service.ExchangeService;
import io.gq.core.service.Identity;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Texts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Manages AMQP's exchanges, bindings and temporary queues. */
record ExchangesResource(Cluster cluster) {

    private record ExchangeView(
            @Nullable String name,
            @Nullable String type,
            @Nullable Boolean durable,
            boolean autoDelete,
            boolean internal,
            @Nullable String alternate,
            boolean delayed) {

        static ExchangeView of(Exchange exchange) {
            return new ExchangeView(
                    exchange.name(),
                    exchange.type(),
                    exchange.durable(),
                    exchange.autoDelete(),
                    exchange.internal(),
                    Texts.orNull(exchange.alternate()),
                    exchange.delayed());
        }

        Exchange exchange() {
            return new Exchange(
                    Inputs.required("name", name),
                    Inputs.required("type", type),
                    requireNonNullElse(durable, true),
                    autoDelete,
                    internal,
                    requireNonNullElse(alternate, ""),
                    delayed);
        }
    }

    private record BindingView(
            @Nullable String source,
            @Nullable String queue,
            @Nullable String exchange,
            @Nullable String routingKey,
            @Nullable Map<String, Object> arguments) {

        static BindingView of(Binding binding) {
            return new BindingView(
                    binding.source(),
                    binding.toQueue() ? binding.destination() : null,
                    binding.toQueue() ? null : binding.destination(),
                    binding.routingKey(),
                    new TreeMap<>(binding.arguments()));
        }

        Binding binding() {
            Map<String, String> given = new HashMap<>();
            requireNonNullElse(arguments, Map.<String, Object>of()).forEach((name, value) -> {
                Inputs.check(
                        value instanceof String,
                        "The argument " + name + " must be a string, such as \"(integer) 5\" for a number.");
                given.put(name, (String) value);
            });
            return Binding.toEither(
                    Inputs.required("source", source),
                    requireNonNullElse(routingKey, ""),
                    requireNonNullElse(queue, ""),
                    requireNonNullElse(exchange, ""),
                    given);
        }
    }

    private record QueueView(
            String name,
            String id,
            int broker,
            boolean exclusive,
            boolean autoDelete,
            @Nullable Long messages,
            @Nullable Integer consumers) {

        static QueueView of(TemporaryQueue queue) {
            boolean counted = queue.consumers() >= 0;
            return new QueueView(
                    queue.name(),
                    queue.id(),
                    queue.broker(),
                    queue.exclusive(),
                    queue.autoDelete(),
                    counted ? queue.messages() : null,
                    counted ? queue.consumers() : null);
        }
    }

    void register(Routes routes) {
        routes.get("/exchanges", this::exchanges, "limit", "after", "q");
        routes.change(
                "POST",
                "/exchanges",
                request -> service()
                        .create(
                                request.principal(),
                                request.body(ExchangeView.class).exchange()));
        routes.change(
                "DELETE",
                "/exchanges/{exchange}",
                request -> service().delete(request.principal(), request.path("exchange")));
        routes.get("/bindings", this::bindings, "limit", "after", "q", "exchange", "queue");
        routes.change(
                "POST",
                "/bindings",
                request -> service()
                        .bind(
                                request.principal(),
                                request.body(BindingView.class).binding()));
        routes.change(
                "POST",
                "/bindings/delete",
                request -> service()
                        .unbind(
                                request.principal(),
                                request.body(BindingView.class).binding()));
        routes.get("/temporary-queues", this::temporaryQueues, "limit", "after");
        routes.change(
                "DELETE",
                "/temporary-queues/{queue}",
                request -> service()
                        .deleteTemporaryQueue(
                                request.expecting(Identity.Kind.QUEUE, request.path("queue")), request.path("queue")),
                Request.EXPECTED_ID);
    }

    private ExchangeService service() {
        return cluster.backend().exchanges();
    }

    private CompletableFuture<?> exchanges(Request request) {
        Page<Exchange> page = Page.byName(request, service().list(request.principal()), Exchange::name);
        return completedFuture(
                page.withItems(page.items().stream().map(ExchangeView::of).toList()));
    }

    private CompletableFuture<?> bindings(Request request) {
        List<Binding> selected = service().bindings(request.principal(), true, null, Integer.MAX_VALUE).stream()
                .filter(binding -> binding.touches(request.query("exchange", ""), request.query("queue", "")))
                .toList();
        // The text of a binding can exceed the length of a URL, so it cannot be the cursor.
        List<Binding> matches = selected.stream()
                .filter(binding -> Page.contains(binding.toString(), request.query("q", "")))
                .toList();
        long skipped = request.number("after", 0, Integer.MAX_VALUE);
        Page<Binding> page = Page.first(
                        matches.stream().skip(skipped),
                        request.limit(),
                        false,
                        last -> Long.toString(skipped + request.limit()))
                .withTotal(matches.size());
        return completedFuture(
                page.withItems(page.items().stream().map(BindingView::of).toList()));
    }

    private CompletableFuture<?> temporaryQueues(Request request) {
        return service()
                .temporaryQueues(request.principal(), request.query("after", ""), request.limit() + 1)
                .thenApply(queues ->
                        Page.first(queues.stream().map(QueueView::of), request.limit(), false, QueueView::name));
    }
}
