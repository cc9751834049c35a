package io.gq.cli.exchange;

import io.gq.cli.support.UsageException;
import io.gq.core.amqp.Binding;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Identifies a binding. */
final class BindingOptions {

    @Parameters(paramLabel = "EXCHANGE", description = "The exchange whose messages the binding passes on.")
    String source = "";

    @Option(names = "--queue", paramLabel = "QUEUE", description = "The queue that receives them.")
    String queue = "";

    @Option(
            names = "--exchange",
            paramLabel = "EXCHANGE",
            description = "The exchange that receives them, instead of a queue.")
    String exchange = "";

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "The routing key. In a topic exchange, * matches one word and # any number.")
    String key = "";

    @Option(
            names = "--argument",
            paramLabel = "NAME=VALUE",
            description =
                    "A header that a headers exchange requires, or x-match=any. A value is text unless it names its type, as in '(integer) 5'. Repeatable.")
    Map<String, String> arguments = new LinkedHashMap<>();

    Binding binding() {
        if (queue.isEmpty() == exchange.isEmpty()) {
            throw new UsageException("Name the destination with either --queue or --exchange.");
        }
        return Binding.toEither(source, key, queue, exchange, arguments);
    }
}
