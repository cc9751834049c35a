package io.gq.docs.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.broker.EmbeddedBroker;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteRules;
import io.gq.client.backup.RestorePoint;
import io.gq.client.consumer.Consumer;
import io.gq.client.half.Decision;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.NewQueue;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.Tenant;
import io.gq.docs.Words;
import io.gq.testing.Ports;
import io.gq.testing.TestCertificates;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Scrapes a real broker, so that names, types and labels are exactly what Prometheus receives. */
final class MetricsSample {

    private static final Pattern REGISTERED = Pattern.compile("\"(gq_[a-z0-9_]+)\"");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ADMIN_PASSWORD = "the password of admin";
    private static final Duration POLL = Duration.ofMillis(100);

    private static String shared = "";

    private MetricsSample() {}

    /** Starts a broker only for the first caller. */
    static synchronized String shared(Path home) throws IOException, InterruptedException {
        if (shared.isEmpty()) {
            shared = scrape(home);
        }
        return shared;
    }

    /** Some metrics exist only while a feature is in use. Fails if any metric named in the source stays absent. */
    static String scrape(Path home) throws IOException, InterruptedException {
        List<String> registered = registered();
        String address = "127.0.0.1:" + Ports.free();
        URI metrics = URI.create("http://" + address + "/metrics");
        List<String> settings = new ArrayList<>(tlsListener(home));
        settings.addAll(List.of("http.enabled=true", "listeners.http.bind=" + address, "groups.shards=1"));
        settings.addAll(List.of("listeners.amqp.api=amqp", "listeners.amqp.bind=127.0.0.1:0"));
        settings.add("tiering.location=" + Files.createDirectories(home.resolve("store")));
        settings.add("security.admin_password_file=" + Files.writeString(home.resolve("password"), ADMIN_PASSWORD));
        try (EmbeddedBroker broker = EmbeddedBroker.start(home, settings);
                GqClient client = GqClient.connect(broker.bootstrap());
                Admin admin = client.admin();
                Producer producer = client.producer().build();
                Consumer consumer = client.consumer().build()) {
            addQuotas(broker);
            admin.createTopic(NewTopic.of("sample", 1, 1));
            admin.createTopic(new NewTopic("table", 1, 1, Map.of("cleanup_policy", "compact")));
            admin.createTopic(new NewTopic("history", 1, 1, Map.of("tiered", "true")));
            client.queues().create(NewQueue.over("sample", "sample"));
            producer.sendAndWait(ProducerRecord.ofText("sample", "now"));
            producer.sendAndWait(ProducerRecord.ofText("sample", "later").deliverAfter(Duration.ofDays(1)));
            admin.createTopic(NewTopic.of("half", 1, 1));
            client.halfMessages()
                    .producer("half", "sample", message -> Decision.UNKNOWN)
                    .build()
                    .prepare(ProducerRecord.ofText("half", "undecided"));
            admin.routes()
                    .create(new NewRoute(
                            "sample", "half", RouteRules.firstMatch().otherwise("table")));
            consumer.subscribe("sample", List.of("sample"));
            await().pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> !consumer.poll(POLL).isEmpty());
            consumer.commit();
            await().atMost(TIMEOUT).ignoreException(GqException.class).untilAsserted(() -> {
                try (RestorePoint point = client.backups().capture()) {
                    point.markStored();
                }
            });
            System.gc(); // the pause timer appears with the first collection
            // The checked scrape is returned, because a leader change removes some metrics from later ones.
            AtomicReference<String> scrape = new AtomicReference<>("");
            await().atMost(TIMEOUT).untilAsserted(() -> {
                scrape.set(get(metrics));
                assertThat(absent(registered, scrape.get()))
                        .as("metrics missing from the scrape; use their feature in MetricsSample")
                        .isEmpty();
                assertThat(scrape.get()).contains("jvm_gc_pause");
            });
            return scrape.get();
        }
    }

    private static void addQuotas(EmbeddedBroker broker) {
        // The broker creates the superuser shortly after it has become ready.
        await().atMost(TIMEOUT).ignoreException(GqException.class).untilAsserted(() -> {
            try (GqClient client = GqClient.builder()
                    .bootstrap(broker.bootstrap())
                    .credentials(Credentials.password("admin", ADMIN_PASSWORD))
                    .build()) {
                client.security()
                        .alterQuota(QuotaEntity.ofUser(QuotaEntity.DEFAULT), Map.of("request_rate", 1e6), Set.of());
                client.security().putTenant(new Tenant("sample", 1, 0, 0));
                try (TestProvider provider = new TestProvider(InstantSource.system())) {
                    client.security().issuers().put(provider.issuer("sample").withKeys(provider.publicKeys()));
                }
            }
        });
    }

    private static List<String> tlsListener(Path home) throws IOException, InterruptedException {
        try {
            TestCertificates certificates =
                    TestCertificates.make(Files.createDirectories(home.resolve("keys")), "sample");
            return List.of(
                    "listeners.secure.bind=127.0.0.1:0",
                    "listeners.secure.protocol=tls",
                    "listeners.secure.tls.cert_file=" + certificates.certFile("sample"),
                    "listeners.secure.tls.key_file=" + certificates.keyFile("sample"),
                    "listeners.secure.tls.ca_file=" + certificates.caFile());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static List<String> absent(List<String> names, String scrape) {
        return names.stream()
                .filter(name -> Stream.of(" ", "_total ", "_seconds ")
                        .noneMatch(suffix -> scrape.contains("# TYPE " + name + suffix)))
                .toList();
    }

    private static List<String> registered() throws IOException {
        try (Stream<Path> files = Files.walk(Words.ROOT.resolve("broker/src/main/java"))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .flatMap(file ->
                            REGISTERED.matcher(Words.read(file.toString())).results())
                    .map(match -> match.group(1))
                    .toList();
        }
    }

    private static String get(URI uri) throws IOException {
        try (InputStream in = uri.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
