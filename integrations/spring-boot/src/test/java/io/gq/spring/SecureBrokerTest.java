package io.gq.spring;

import static io.gq.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.gq.client.ClientTls;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.NewJob;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.User;
import io.gq.junit.GqBroker;
import io.gq.testing.TestCertificates;
import io.gq.testing.TestProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** An enforced broker with TLS, whose users have only the permissions that the README lists. */
@Tag("node")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class SecureBrokerTest {

    private static final String PASSWORD = "correct horse";

    private static GqBroker broker;
    private static TestCertificates certificates;
    private static Path passwordFile;
    private static Path passwordFileWithBom;
    private static String token;
    private static TestProvider provider;
    private static Path jwtFile;

    static class Greeter {
        @JobHandler("greet")
        String greet(String name) {
            return "Hello, " + name;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        certificates = TestCertificates.make(directory, "broker", "billing");
        passwordFile = Files.writeString(directory.resolve("password"), PASSWORD + "\r\n");
        passwordFileWithBom = Files.writeString(directory.resolve("bom"), "\uFEFF" + PASSWORD);
        provider = new TestProvider(InstantSource.system());
        jwtFile = Files.writeString(directory.resolve("jwt"), provider.token("shop") + "\n");
        List<String> settings = new ArrayList<>(List.of(
                "groups.shards=1",
                "peer_identities=broker",
                "security.mode=enforced",
                "security.admin_password_file=" + passwordFile,
                "listeners.grpc.tls.client_auth=optional"));
        for (String listener : List.of("grpc", "raft", "raft_replicated", "controller")) {
            settings.add("listeners." + listener + ".protocol=tls");
            settings.add("listeners." + listener + ".tls.cert_file=" + certificates.certFile("broker"));
            settings.add("listeners." + listener + ".tls.key_file=" + certificates.keyFile("broker"));
            settings.add("listeners." + listener + ".tls.ca_file=" + certificates.caFile());
        }
        broker = GqBroker.start(settings);
        try (GqClient admin = GqClient.builder()
                .bootstrap(broker.bootstrap())
                .tls(ClientTls.trusting(certificates.caFile()))
                .credentials(Credentials.password("admin", PASSWORD))
                .build()) {
            admin.jobs("jobs").create(1);
            admin.security().createUser(User.named("shop"), PASSWORD);
            admin.security().createUser(User.named("web"), PASSWORD);
            admin.security().issuers().put(provider.issuer("corp"));
            for (String user : List.of("shop", "billing", "corp:shop")) {
                admin.security()
                        .createAcls(List.of(
                                Acl.allow(user, Operation.READ, Resource.group("jobs")),
                                Acl.allow(user, Operation.READ, Resource.topic("jobs")),
                                Acl.allow(user, Operation.WRITE, Resource.topic("jobs"))));
            }
            admin.security()
                    .createAcls(List.of(
                            Acl.allow("web", Operation.DESCRIBE, Resource.group("jobs")),
                            Acl.allow("web", Operation.WRITE, Resource.topic("jobs"))));
            token = admin.security().createToken("shop", "", Duration.ZERO).text();
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
        provider.close();
    }

    private static ApplicationContextRunner application(String... login) {
        return Applications.connectedTo(broker.bootstrap())
                .withPropertyValues("gq.tls.ca=" + certificates.caFile())
                .withPropertyValues(login);
    }

    private static String[] grant(String secret) {
        return new String[] {
            "gq.oauth.token-url=" + provider.tokenUrl(),
            "gq.oauth.client-id=shop",
            "gq.oauth.client-secret=" + secret,
            "gq.oauth.parameters.scope=gq"
        };
    }

    static Stream<List<String>> logins() {
        return Stream.of(
                List.of("gq.token=" + token, "gq.user=ignored"),
                List.of("gq.token-file=" + jwtFile, "gq.user=ignored"),
                List.of(grant(TestProvider.SECRET)),
                List.of("gq.user=shop", "gq.password=" + PASSWORD),
                List.of("gq.user=shop", "gq.password-file=" + passwordFile),
                List.of("gq.user=shop", "gq.password-file=" + passwordFileWithBom),
                List.of(
                        "gq.tls.cert=" + certificates.certFile("billing"),
                        "gq.tls.key=" + certificates.keyFile("billing")));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("logins")
    void shouldRunAJobWithEachKindOfLogin(List<String> login) {
        application(login.toArray(String[]::new)).withBean(Greeter.class).run(context -> {
            assertThat(context.getBean(JobTemplate.class)
                            .enqueue("greet", "ada")
                            .await(String.class, PATIENCE))
                    .isEqualTo("Hello, ada");
            assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.UP);
        });
    }

    @Test
    void shouldEnqueueWithoutPermissionToReadOrCreate() {
        application("gq.user=web", "gq.password=" + PASSWORD).run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            NewJob job = jobs.newJob("other", 1);

            assertThat(jobs.enqueueAll(List.of(job)).added()).isOne();
            assertThat(jobs.enqueueAll(List.of(job)).known()).isOne();
            assertThatExceptionOfType(JobTypeConflictException.class)
                    .isThrownBy(() -> jobs.enqueue(job.type("another")));
            assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.UP);
            assertThatExceptionOfType(GqException.class)
                    .isThrownBy(() -> jobs.queue("missing").enqueue("other", 1))
                    .withMessageContaining("gq-admin create-queue missing --jobs");
        });
    }

    @Test
    void shouldReportAWrongPassword() {
        application("gq.user=web", "gq.password=mistyped one")
                .withBean(Greeter.class)
                .run(context -> {
                    HealthIndicator indicator = context.getBean(HealthIndicator.class);

                    await().atMost(PATIENCE)
                            .untilAsserted(() -> assertThat(
                                            indicator.health().getDetails().values())
                                    .hasSize(2)
                                    .allMatch(detail -> detail.toString().contains("gq.user and its password")));
                });
    }

    @Test
    void shouldReportAWrongClientSecretWithoutShowingIt(CapturedOutput log) {
        application(grant("mistyped-secret")).withBean(Greeter.class).run(context -> {
            HealthIndicator indicator = context.getBean(HealthIndicator.class);

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(indicator.health().toString())
                            .contains("invalid_client", "gq.oauth")
                            .doesNotContain("mistyped-secret"));
            assertThat(log).doesNotContain("mistyped-secret");
        });
    }

    @Test
    void shouldResumeWorkAfterAnOutageOfTheProviderThatOutlastsTheToken() {
        provider.setLifetime(Duration.ofSeconds(3));
        try {
            application(grant(TestProvider.SECRET)).withBean(Greeter.class).run(context -> {
                JobTemplate jobs = context.getBean(JobTemplate.class);
                HealthIndicator indicator = context.getBean(HealthIndicator.class);
                assertThat(jobs.enqueue("greet", "ada").await(String.class, PATIENCE))
                        .isEqualTo("Hello, ada");

                provider.setDown(true);
                await().atMost(PATIENCE)
                        .untilAsserted(
                                () -> assertThat(indicator.health().toString()).contains("HTTP status 503"));
                provider.setDown(false);

                assertThat(jobs.enqueue("greet", "grace").await(String.class, PATIENCE))
                        .isEqualTo("Hello, grace");
            });
        } finally {
            provider.setDown(false);
            provider.setLifetime(Duration.ofHours(1));
        }
    }

    @Test
    void shouldReportAWorkerWithoutPermission(CapturedOutput log) {
        application("gq.user=web", "gq.password=" + PASSWORD)
                .withBean(Greeter.class)
                .run(context -> {
                    HealthIndicator indicator = context.getBean(HealthIndicator.class);

                    await().atMost(PATIENCE)
                            .until(() -> indicator.health().toString().contains("UNAUTHORIZED"));
                    assertThat(log).doesNotContain("worker started");
                });
    }

    @Test
    void shouldUseTheSystemsTrustStoreAndReportAnUntrustedBroker() {
        application("gq.tls.ca=system").run(context -> {
            Object error =
                    context.getBean(HealthIndicator.class).health().getDetails().get("error");

            assertThat(error).asString().contains("certificate is not trusted", "gq.tls.ca");
        });
    }
}
