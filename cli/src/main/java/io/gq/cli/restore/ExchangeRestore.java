package io.gq.cli.restore;

import io.gq.client.admin.Exchanges;
import io.gq.client.load.BackupExchanges;
import io.gq.client.load.BackupMetadata;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The exchanges and bindings that a restore creates.
 *
 * @param notices where the result will differ from the backup
 */
record ExchangeRestore(List<Exchange> exchanges, List<Binding> bindings, List<String> notices) {

    /**
     * A restore of everything has all exchanges, and any other those through which messages reach its queues. A renamed queue is a copy,
     * which must not receive new messages.
     *
     * @param existing is called only if the backup has exchanges or bindings
     */
    static ExchangeRestore plan(
            BackupMetadata metadata, RestorePlan plan, boolean everything, Supplier<List<Exchange>> existing) {
        Set<String> queues = new HashSet<>();
        Set<String> renamed = new HashSet<>();
        for (RestorePlan.Topic topic : plan.topics()) {
            List<BackupMetadata.Queue> saved = Objects.requireNonNull(
                            metadata.topics().get(topic.saved().name()))
                    .queues();
            for (int i = 0; i < topic.queues().size(); i++) {
                (saved.get(i).name().equals(topic.queues().get(i).name()) ? queues : renamed)
                        .add(saved.get(i).name());
            }
        }
        BackupExchanges saved = metadata.exchanges();
        Predicate<String> needed = everything ? name -> true : upstream(saved, queues)::contains;
        List<Binding> bindings = saved.bindings().stream()
                .filter(binding ->
                        binding.toQueue() ? queues.contains(binding.destination()) : needed.test(binding.destination()))
                .toList();
        List<Exchange> exchanges = saved.exchanges().stream()
                .filter(exchange -> needed.test(exchange.name()))
                .toList();

        List<String> notices = new ArrayList<>();
        renamed.retainAll(saved.bindings().stream()
                .filter(Binding::toQueue)
                .map(Binding::destination)
                .collect(Collectors.toSet()));
        if (!renamed.isEmpty()) {
            notices.add(
                    "The bindings of these renamed queues are not restored: " + RestorePlanner.names(renamed) + ".");
        }
        Map<String, Exchange> present = saved.equals(BackupExchanges.NONE)
                ? Map.of()
                : existing.get().stream().collect(Collectors.toMap(Exchange::name, Function.identity()));
        List<String> different = exchanges.stream()
                .filter(exchange ->
                        !present.getOrDefault(exchange.name(), exchange).equals(exchange))
                .map(Exchange::name)
                .toList();
        if (!different.isEmpty()) {
            notices.add("These exchanges exist with other properties, which they keep: "
                    + RestorePlanner.names(different) + ".");
        }
        Set<String> targets = Stream.concat(
                        plan.topics().stream()
                                .flatMap(topic -> topic.queues().stream())
                                .flatMap(queue -> queue.deadLetterExchange().stream()),
                        exchanges.stream().map(Exchange::alternate))
                .collect(Collectors.toSet());
        List<String> missing = saved.exchanges().stream()
                .map(Exchange::name)
                .filter(name -> targets.contains(name) && !needed.test(name) && !present.containsKey(name))
                .toList();
        if (!missing.isEmpty()) {
            notices.add(
                    "Messages are dropped until these dead-letter or alternate exchanges are restored with their queues, or declared again: "
                            + RestorePlanner.names(missing) + ".");
        }
        return new ExchangeRestore(
                exchanges.stream()
                        .filter(exchange -> !present.containsKey(exchange.name()))
                        .toList(),
                bindings,
                notices);
    }

    private static Set<String> upstream(BackupExchanges saved, Set<String> queues) {
        Map<String, List<String>> sources = new HashMap<>();
        Deque<String> left = new ArrayDeque<>();
        for (Binding binding : saved.bindings()) {
            if (!binding.toQueue()) {
                sources.computeIfAbsent(binding.destination(), name -> new ArrayList<>())
                        .add(binding.source());
            } else if (queues.contains(binding.destination())) {
                left.add(binding.source());
            }
        }
        saved.exchanges()
                .forEach(exchange -> sources.computeIfAbsent(exchange.alternate(), name -> new ArrayList<>())
                        .add(exchange.name()));
        Set<String> found = new HashSet<>();
        while (!left.isEmpty()) {
            String exchange = left.remove();
            if (found.add(exchange)) {
                left.addAll(sources.getOrDefault(exchange, List.of()));
            }
        }
        return found;
    }

    /** The queues must be open. It is safe to repeat. */
    void run(Exchanges cluster, RepairWait wait) throws IOException {
        for (Exchange exchange : exchanges) {
            wait.run("Exchange " + exchange.name(), () -> cluster.create(exchange));
        }
        for (Binding binding : bindings) {
            wait.run("Binding " + binding, () -> cluster.bind(binding));
        }
    }
}
