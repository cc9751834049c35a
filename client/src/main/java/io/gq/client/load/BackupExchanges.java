package io.gq.client.load;

import io.gq.client.internal.ExchangeMessages;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.proto.v1.AmqpTopology;
import java.util.List;

/** AMQP's exchanges and bindings in a backup. */
public record BackupExchanges(List<Exchange> exchanges, List<Binding> bindings) {

    public static final BackupExchanges NONE = new BackupExchanges(List.of(), List.of());

    public BackupExchanges {
        exchanges = List.copyOf(exchanges);
        bindings = List.copyOf(bindings);
    }

    static BackupExchanges of(AmqpTopology stored) {
        return new BackupExchanges(
                stored.getExchangesList().stream()
                        .map(ExchangeMessages::fromProto)
                        .toList(),
                stored.getBindingsList().stream()
                        .map(ExchangeMessages::fromProto)
                        .toList());
    }
}
