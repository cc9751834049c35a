package io.gq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.client.GqClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class GqPropertiesTest {

    private static GqProperties fromEnvironment(Map<String, Object> variables) {
        return new Binder(ConfigurationPropertySources.from(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables)))
                .bindOrCreate("gq", GqProperties.class);
    }

    @Test
    void shouldDefaultToTheLocalCluster() {
        GqProperties properties = fromEnvironment(Map.of());

        assertThat(properties.bootstrap()).containsExactly("127.0.0.1:9092", "127.0.0.1:9093", "127.0.0.1:9094");
        assertThat(properties.tls().active()).isFalse();
        assertThat(properties.workerOf(properties.queue()))
                .isEqualTo(new GqProperties.Worker(true, 8, null, Duration.ZERO, List.of(), Duration.ofSeconds(25)));
    }

    @Test
    void shouldBindTheVariablesOfTheCli() {
        GqProperties properties = fromEnvironment(Map.of(
                "GQ_BOOTSTRAP", "one:1, two:2",
                "GQ_TLS_CA", "/keys/ca.crt",
                "GQ_TLS_CERT", "my keys/shop.crt",
                "GQ_TLS_KEY", "shop.key",
                "GQ_USER", "shop",
                "GQ_PASSWORD_FILE", "/keys/shop.password",
                "GQ_TOKEN", "gq_01_5ec2e7",
                "GQ_QUEUES_MAIL_CONCURRENCY", "3"));

        assertThat(properties.bootstrap()).containsExactly("one:1", "two:2");
        assertThat(properties.tls())
                .isEqualTo(new GqProperties.Tls(
                        null, Path.of("/keys/ca.crt"), Path.of("my keys/shop.crt"), Path.of("shop.key")));
        assertThat(properties.tls().active()).isTrue();
        assertThat(properties.user()).isEqualTo("shop");
        assertThat(properties.passwordFile()).isEqualTo(Path.of("/keys/shop.password"));
        assertThat(properties.token()).isEqualTo("gq_01_5ec2e7");
        assertThat(properties.workerOf("mail").concurrency()).isEqualTo(3);
        assertThat(properties.toString()).doesNotContain("5ec2e7");
    }

    @Test
    void shouldBindATokenFileAndAGrantWithoutShowingTheSecret() {
        GqProperties properties = fromEnvironment(Map.of(
                "GQ_TOKEN_FILE", "/keys/shop.jwt",
                "GQ_OAUTH_TOKEN_URL", "https://login.example.com/token",
                "GQ_OAUTH_CLIENT_ID", "shop",
                "GQ_OAUTH_CLIENT_SECRET", "5ec2e7",
                "GQ_OAUTH_PARAMETERS_SCOPE", "gq jobs"));

        assertThat(properties.token()).isNull();
        assertThat(properties.tokenFile()).isEqualTo(Path.of("/keys/shop.jwt"));
        assertThat(properties.oauth())
                .isEqualTo(new GqProperties.Oauth(
                        "https://login.example.com/token", "shop", "5ec2e7", Map.of("scope", "gq jobs"), null));
        assertThat(properties + " " + properties.oauth()).doesNotContain("5ec2e7");
    }

    @Test
    void shouldRejectATokenUrlThatWouldExposeTheSecret() {
        Applications.withoutBroker()
                .withPropertyValues(
                        "gq.oauth.token-url=http://login.invalid/token",
                        "gq.oauth.client-id=shop",
                        "gq.oauth.client-secret=secret123")
                .run(context -> assertThat(Failures.chain(context.getStartupFailure()))
                        .anyMatch(failure -> failure.toString().contains("an https URL"))
                        .noneMatch(failure -> failure.toString().contains("secret123")));
    }

    @Test
    void shouldTreatEmptyVariablesAsAbsent() {
        GqProperties properties = fromEnvironment(Map.of(
                "GQ_BOOTSTRAP",
                "",
                "GQ_TOKEN",
                "",
                "GQ_TOKEN_FILE",
                "",
                "GQ_USER",
                "",
                "GQ_PASSWORD_FILE",
                "",
                "GQ_TLS_CA",
                ""));

        assertThat(properties.bootstrap()).isEqualTo(fromEnvironment(Map.of()).bootstrap());
        assertThat(properties.passwordFile()).isNull();
        assertThat(properties.tokenFile()).isNull();
        assertThat(properties.tls().active()).isFalse();
    }

    @Test
    void shouldNotRepeatAPasswordThatWasGivenAsItsFile() {
        Applications.withoutBroker()
                .withPropertyValues("gq.user=shop", "gq.password-file=secret123")
                .run(context -> assertThat(Failures.chain(context.getStartupFailure()))
                        .anyMatch(failure -> failure.toString().contains("gq.password-file"))
                        .noneMatch(failure -> failure.toString().contains("secret123")));
    }

    @Test
    void shouldOverrideWorkerSettingsForOneQueue() {
        Applications.withoutBroker()
                .withPropertyValues(
                        "gq.worker.concurrency=4",
                        "gq.worker.timeout=90",
                        "gq.worker.tags=eu",
                        "gq.queues[shop.Video].concurrency=1",
                        "gq.queues[shop.Video].tags=gpu,eu")
                .run(context -> {
                    GqProperties properties = context.getBean(GqProperties.class);

                    assertThat(properties.workerOf("jobs").concurrency()).isEqualTo(4);
                    assertThat(properties.workerOf("shop.Video"))
                            .isEqualTo(new GqProperties.Worker(
                                    true,
                                    1,
                                    null,
                                    Duration.ofSeconds(90),
                                    List.of("gpu", "eu"),
                                    Duration.ofSeconds(25)));
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gq.bootstrap=localhost          | broker address: 'localhost' (expected: host:port
            gq.queue=my jobs                | gq.queue: 'my jobs' (expected:
            gq.call-timeout=0               | gq.call-timeout: PT0S (expected: 1 ms to a year)
            gq.worker.concurrency=0         | concurrency: 0 (expected: 1 to 10000)
            gq.worker.drain-timeout=-1s     | drain-timeout: PT-1S (expected:
            gq.worker.timeout=4000d         | timeout: PT96000H (expected:
            gq.worker.tags=a b              | tag: 'a b' (expected:
            gq.queues.mail.prefetch=100000  | prefetch: 100000 (expected: 0 to 10000)
            gq.worker.concurency=2          | [gq.worker.concurency] were left unbound
            gq.queues.mail.concurency=2     | [gq.queues.mail.concurency] were left unbound
            gq.tls.cert=shop.crt            | Set both gq.tls.cert and gq.tls.key
            gq.tls.ca=missing.crt           | missing.crt
            gq.user=shop                    | either gq.password or gq.password-file
            gq.password=secret123           | set gq.user
            gq.oauth.client-id=shop         | set gq.oauth.token-url, gq.oauth.client-id and gq.oauth.client-secret
            gq.oauth.parameters.scope=gq    | set gq.oauth.token-url
            gq.token=secret123              | must have the form gq_ID_SECRET
            """)
    void shouldRejectInvalidProperty(String property, String message) {
        Applications.withoutBroker()
                .withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void shouldUseTheApplicationsOwnClient() {
        GqClient own = GqClient.connect(Applications.unusedAddress());

        Applications.withoutBroker().withBean(GqClient.class, () -> own).run(context -> {
            assertThat(context).getBean(GqClient.class).isSameAs(own);
            assertThat(context).hasSingleBean(JobTemplate.class);
        });
    }

    @Test
    void shouldAddTheHealthIndicatorOnlyIfItIsAvailableAndWanted() {
        Applications.withoutBroker().run(context -> assertThat(context).hasBean("gqHealthIndicator"));
        Applications.withoutBroker()
                .withPropertyValues("management.health.gq.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("gqHealthIndicator"));
        Applications.withoutBroker()
                .withClassLoader(new FilteredClassLoader(HealthIndicator.class))
                .run(context -> assertThat(context).doesNotHaveBean("gqHealthIndicator"));
    }

    @Test
    void shouldDescribeEveryPropertyForIdesAndInTheReadme() throws Exception {
        Path classes = Path.of(GqProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        JsonNode properties = new ObjectMapper()
                .readTree(classes.resolve("META-INF/spring-configuration-metadata.json")
                        .toFile())
                .get("properties");
        String readme = readme();

        assertThat(properties).hasSizeGreaterThan(15).allSatisfy(property -> {
            assertThat(property.path("description").asText()).endsWith(".");
            assertThat(readme).contains("`" + property.get("name").asText());
        });
    }

    private static String readme() throws IOException {
        return Files.readString(Path.of("README.md"));
    }
}
