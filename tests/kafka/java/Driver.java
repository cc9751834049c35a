import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The Java side of the driver protocol, which clients/driver.py describes. Uses only APIs that Kafka 2.1 has. */
abstract class Driver {

    private static final ObjectMapper JSON = new ObjectMapper();

    abstract String version();

    abstract void create(Map<String, Object> config, NewTopic topic) throws Exception;

    abstract void produce(Map<String, Object> config, List<ProducerRecord<byte[], byte[]>> records) throws Exception;

    /** Calls {@link #emit} for each record until {@code stop} completes, then commits and leaves the group. */
    abstract void consume(Map<String, Object> config, List<String> topics, Future<?> stop) throws Exception;

    final void run() throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        JsonNode command = JSON.readTree(input.readLine());
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", command.get("bootstrap").asText());
        switch (command.get("action").asText()) {
            case "produce" -> runProducer(command, config);
            case "consume" -> runConsumer(command, config, CompletableFuture.supplyAsync(input.lines()::count));
            default -> System.out.println(version());
        }
    }

    private void runProducer(JsonNode command, Map<String, Object> config) throws Exception {
        for (Map.Entry<String, JsonNode> topic : command.get("create").properties()) {
            create(config, new NewTopic(topic.getKey(), topic.getValue().asInt(), (short) 3));
        }
        config.put("key.serializer", ByteArraySerializer.class);
        config.put("value.serializer", ByteArraySerializer.class);
        config.put("enable.idempotence", true);
        for (JsonNode batch : command.get("batches")) {
            config.put("compression.type", batch.get("codec").asText());
            List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
            for (JsonNode record : batch.get("records")) {
                records.add(toRecord(batch.get("topic").asText(), record));
            }
            produce(config, records);
        }
    }

    private void runConsumer(JsonNode command, Map<String, Object> config, Future<?> stop) throws Exception {
        config.put("key.deserializer", ByteArrayDeserializer.class);
        config.put("value.deserializer", ByteArrayDeserializer.class);
        config.put("group.id", command.get("group").asText());
        config.put("auto.offset.reset", "earliest");
        config.put("auto.commit.interval.ms", 200);
        for (Map.Entry<String, JsonNode> setting : command.get("config").properties()) {
            config.put(setting.getKey(), setting.getValue().asText());
        }
        consume(config, List.of(JSON.treeToValue(command.get("topics"), String[].class)), stop);
    }

    private static ProducerRecord<byte[], byte[]> toRecord(String topic, JsonNode json) {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                topic,
                json.get("partition").asInt(),
                json.get("timestamp").asLong(),
                toBytes(json.get("key")),
                toBytes(json.get("value")));
        for (JsonNode header : json.get("headers")) {
            record.headers().add(header.get(0).asText(), toBytes(header.get(1)));
        }
        return record;
    }

    static void emit(ConsumerRecord<byte[], byte[]> record) {
        ObjectNode json = JSON.createObjectNode()
                .put("topic", record.topic())
                .put("partition", record.partition())
                .put("offset", record.offset())
                .put("timestamp", record.timestamp())
                .put("key", toText(record.key()))
                .put("value", toText(record.value()));
        ArrayNode headers = json.putArray("headers");
        record.headers().forEach(header -> headers.addArray().add(header.key()).add(toText(header.value())));
        System.out.writeBytes((json + "\n").getBytes(UTF_8));
        System.out.flush();
    }

    private static byte[] toBytes(JsonNode text) {
        return text.isNull() ? null : text.asText().getBytes(ISO_8859_1);
    }

    private static String toText(byte[] data) {
        return data == null ? null : new String(data, ISO_8859_1);
    }
}
