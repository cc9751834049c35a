package io.gq.core.definitions;

import static io.gq.core.definitions.Definitions.orNone;

import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.definitions.Draft.Phase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Plans the changes to AMQP's exchanges and bindings. */
record ExchangePlanner(Comparison comparison, Draft draft, ExchangeState state) {

    void plan() {
        Set<String> exchangesAfter = planExchanges();
        List<Binding> listed = orNone(comparison.document().bindings());
        Set<Binding> present = Set.copyOf(state.bindings());
        for (Binding binding : listed) {
            checkEnds(binding, exchangesAfter);
            if (present.contains(binding)) {
                draft.unchanged();
            } else {
                draft.add(
                        Phase.BINDINGS,
                        Change.create(Kind.BINDING, binding.toString(), new HashMap<>()),
                        cluster -> cluster.exchanges().bind(binding));
            }
        }
        if (comparison.prunes(comparison.document().bindings())) {
            Set<Binding> kept = Set.copyOf(listed);
            state.bindings().stream()
                    .filter(binding -> !kept.contains(binding))
                    .forEach(binding ->
                            delete(Kind.BINDING, binding.toString(), exchanges -> exchanges.unbind(binding)));
        }
    }

    /** Returns the names of the exchanges that exist afterwards. */
    private Set<String> planExchanges() {
        Map<String, Exchange> existing = ClusterState.byName(state.exchanges(), Exchange::name);
        Set<String> after = new HashSet<>();
        for (Exchange exchange : orNone(comparison.document().exchanges())) {
            after.add(exchange.name());
            Exchange present = existing.get(exchange.name());
            if (present == null) {
                draft.add(
                        Phase.EXCHANGES,
                        Change.create(Kind.EXCHANGE, exchange.name(), ExchangeFields.write(exchange)),
                        cluster -> cluster.exchanges().create(exchange));
            } else if (present.equals(exchange)) {
                draft.unchanged();
            } else {
                List<Change.Difference> differences =
                        Change.between(ExchangeFields.write(present), ExchangeFields.write(exchange));
                draft.rejectFixed(Change.update(Kind.EXCHANGE, exchange.name(), differences), ExchangeFields.EXCHANGE);
            }
        }
        for (String name : existing.keySet()) {
            if (!comparison.prunes(comparison.document().exchanges())) {
                after.add(name);
            } else if (!after.contains(name)) {
                delete(Kind.EXCHANGE, name, exchanges -> exchanges.delete(name));
            }
        }
        return after;
    }

    private void checkEnds(Binding binding, Set<String> exchanges) {
        (binding.toQueue() ? Stream.of(binding.source()) : Stream.of(binding.source(), binding.destination()))
                .filter(name -> !exchanges.contains(name)
                        && Exchange.predeclaredType(name).isEmpty())
                .forEach(name -> draft.reject(
                        Kind.BINDING,
                        binding.toString(),
                        "Exchange " + name + " does not exist; add it to the section exchanges."));
        if (binding.toQueue() && !comparison.queuesAfter().containsKey(binding.destination())) {
            draft.reject(
                    Kind.BINDING,
                    binding.toString(),
                    "Queue " + binding.destination() + " does not exist; add it to the section queues.");
        }
    }

    /** Another deletion of the plan may have removed it, because a binding goes with either end, and an auto-delete exchange with its bindings. */
    private void delete(Kind kind, String name, Function<ExchangeAccess, CompletableFuture<?>> call) {
        draft.add(
                Phase.DELETE_READERS,
                Change.delete(kind, name, ""),
                cluster -> Calls.tolerating(
                        code -> code == ErrorCode.UNKNOWN_RESOURCE,
                        () -> call.apply(cluster.exchanges()).thenApply(done -> name)));
    }
}
