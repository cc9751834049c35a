import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produces and consumes with the Java Kafka client's own OIDC login. README.md describes the output. */
public final class KafkaJava {

    private KafkaJava() {}

    public static void main(String[] args) {
        String name = args[0];
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            System.out.println("failed " + failure);
            failure.printStackTrace();
        });
        System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", System.getenv("TOKEN_URL"));
        new Thread(() -> produce(name)).start();
        consume(name);
    }

    private static Map<String, Object> settings(String name) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", System.getenv("GQ_TLS_CA"));
        settings.put("sasl.mechanism", "OAUTHBEARER");
        settings.put("sasl.jaas.config", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
        settings.put(
                "sasl.login.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
        settings.put("sasl.oauthbearer.token.endpoint.url", System.getenv("TOKEN_URL"));
        settings.put("sasl.oauthbearer.client.credentials.client.id", name);
        settings.put("sasl.oauthbearer.client.credentials.client.secret", System.getenv("CLIENT_SECRET"));
        settings.put("sasl.oauthbearer.scope", "gq");
        return settings;
    }

    private static void produce(String name) {
        try (var producer = new KafkaProducer<>(settings(name), new StringSerializer(), new StringSerializer())) {
            for (int number = 1; !Files.exists(Path.of("stop")); number++) {
                producer.send(new ProducerRecord<>(name, "" + number, "" + number)).get();
                System.out.println("sent " + number);
                Thread.sleep(100);
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
        System.out.println("stopped");
    }

    private static void consume(String name) {
        Map<String, Object> settings = settings(name);
        settings.put("group.id", name);
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println("received " + record.value()));
            }
        }
    }
}
