package io.gq.docs.reference;

import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.jobs.JobWorker;
import io.gq.client.producer.Producer;
import io.gq.client.queue.QueueConsumer;
import io.gq.controller.topic.TopicSetting;
import java.util.List;

/** Renders {@code configuration.md}. */
final class ConfigurationReference {

    private ConfigurationReference() {}

    static String render() {
        Markdown out = new Markdown("Configuration reference").block("""
                gq has [broker settings](#broker-settings), [topic settings](#topic-settings) and
                [client settings](#client-settings). A duration is an integer followed by `ms`, `s`, `m`, `h` or `d`. A size
                is in bytes, or in `KB`, `MB`, `GB` or `TB` (powers of 1024).
                """);
        broker(out);
        topic(out);
        client(out);
        return out.toString();
    }

    private static void broker(Markdown out) {
        out.heading(2, "Broker settings").block("""
                A broker reads its settings at startup. Flags (`--set storage.flusher_threads=8`) override environment
                variables (`GQ_STORAGE_FLUSHER_THREADS=8`), which override the YAML file given with `--config`. In flags and
                environment variables, lists are comma-separated. `gq-broker --print-config` prints the effective settings
                and the source of each. [configs/broker.yaml](../../configs/broker.yaml) shows the layout of the file.
                """);
        List<BrokerSettings.Setting> settings = BrokerSettings.read();
        section(out, settings, "");
        for (BrokerSettings.Setting setting : settings) {
            if (setting.defaultValue().isEmpty()) {
                out.heading(3, setting.key()).block(Markdown.escape(setting.description()));
                section(out, settings, setting.key());
            }
        }
    }

    private static void section(Markdown out, List<BrokerSettings.Setting> settings, String section) {
        out.table(
                List.of("Setting", "Default", "Description"),
                settings.stream()
                        .filter(setting -> setting.section().equals(section)
                                && !setting.defaultValue().isEmpty())
                        .map(setting -> List.of(
                                Markdown.code(setting.key()),
                                Markdown.code(setting.defaultValue()),
                                Markdown.escape(setting.description())))
                        .toList());
    }

    private static void topic(Markdown out) {
        out.heading(2, "Topic settings").block("""
                Set these with the `--config` option of `gq-admin create-topic` or `gq-admin alter-topic`. The broker
                settings under [topics](#topics) and `max_message_size` override the corresponding defaults.
                """);
        out.table(
                List.of("Setting", "Default", "Values", "Description"),
                TopicSetting.all().stream()
                        .map(setting -> List.of(
                                Markdown.code(setting.key()),
                                Markdown.code(setting.defaultValue()),
                                setting.expected().replace(" to " + Long.MAX_VALUE, " or more"),
                                Markdown.escape(setting.description())))
                        .toList());
    }

    private static void client(Markdown out) {
        out.heading(2, "Client settings").block("""
                The Java SDK is configured through builders. For the command-line tools, see the
                [common options](cli.md#common-options).
                """);
        for (Class<?> owner : List.of(
                GqClient.class,
                Producer.class,
                HalfMessageProducer.class,
                Consumer.class,
                QueueConsumer.class,
                JobWorker.class)) {
            out.heading(3, owner.getSimpleName() + ".Builder")
                    .table(List.of("Method", "Description"), ClientSettings.rows(owner));
        }
    }
}
