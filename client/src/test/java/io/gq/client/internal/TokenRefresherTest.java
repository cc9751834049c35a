package io.gq.client.internal;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.ClientCredentialsGrant;
import io.gq.client.Credentials;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.testing.ManualScheduler;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenRefresherTest {

    private final ManualScheduler scheduler = new ManualScheduler();
    private Duration providerAhead = Duration.ZERO;
    private final TestProvider provider =
            new TestProvider(() -> scheduler.clock().instant().plus(providerAhead));
    private final Credentials grant =
            Credentials.bearer(ClientCredentialsGrant.of(provider.tokenUrl(), "app", TestProvider.SECRET));

    @AfterEach
    void stop() {
        provider.close();
        assertThat(scheduler.failures()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -3600, 3600})
    void shouldRefreshAheadOfTheExpiryEvenIfTheClocksDiffer(int secondsAhead) {
        providerAhead = Duration.ofSeconds(secondsAhead);
        provider.setLifetime(Duration.ofSeconds(100));
        TokenRefresher tokens = started(grant);

        scheduler.advance(Duration.ofSeconds(1000));

        assertThat(provider.issued()).isBetween(1 + 1000 / 85, 2 + 1000 / 69);
        assertThat(tokens.token()).isCompletedWithValue(tokens.latest());
    }

    @Test
    void shouldKeepItsTokenDuringAnOutageUntilABrokerRejectsIt() {
        provider.setLifetime(Duration.ofSeconds(30));
        TokenRefresher tokens = started(grant);
        String first = tokens.latest();
        provider.setDown(true);

        scheduler.advance(Duration.ofSeconds(40));
        assertThat(tokens.token()).isCompletedWithValue(first);

        tokens.expired(first);
        CompletableFuture<String> awaited = tokens.token();
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(failure(awaited)).matches(GqException::retriable).hasMessageContaining("503");

        provider.setDown(false);
        scheduler.advance(Duration.ofSeconds(5));
        assertThat(tokens.token().join()).isNotEqualTo(first);
        tokens.expired(first);
        assertThat(tokens.token()).isCompleted();
    }

    @Test
    void shouldNotWaitForItsSourceIfABrokerAsksForANewLoginBeforeTheExpiry() {
        TokenRefresher tokens = started(grant);
        String first = tokens.latest();

        tokens.expired(first);
        assertThat(tokens.token()).isCompletedWithValue(first);

        scheduler.advance(Duration.ofSeconds(1));
        assertThat(tokens.token().join()).isNotEqualTo(first);
    }

    @Test
    void shouldFailForAWrongSecretWithoutRevealingIt() {
        TokenRefresher tokens =
                started(Credentials.bearer(ClientCredentialsGrant.of(provider.tokenUrl(), "app", "guess")));

        assertThat(failure(tokens.token()))
                .matches(failure -> failure.code() == ErrorCode.UNAUTHENTICATED)
                .hasMessageContaining("invalid_client")
                .hasMessageNotContaining("guess");
        assertThat(failure(started(Credentials.bearer(() -> "opaque-secret")).token()))
                .hasMessageContaining("signed JWT")
                .hasMessageNotContaining("opaque-secret");
        assertThatThrownBy(() -> ClientCredentialsGrant.of("http://example.com/token", "app", "secret"))
                .hasMessageContaining("https");
    }

    @Test
    void shouldFollowAFileThatIsCreatedLateRewrittenAndBrieflyEmpty(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("token");
        TokenRefresher tokens = started(Credentials.tokenFile(file));
        assertThat(failure(tokens.token())).matches(GqException::retriable).hasMessageContaining("does not exist");
        String first = provider.token("app");
        String second = provider.token("app");

        Files.writeString(file, first + "\n");
        scheduler.advance(Duration.ofSeconds(5));
        Files.writeString(file, "");
        scheduler.advance(Duration.ofSeconds(5));
        assertThat(tokens.token()).isCompletedWithValue(first);

        Files.writeString(file, "\uFEFF" + second + "\r\n", UTF_16LE);
        scheduler.advance(Duration.ofSeconds(5));
        assertThat(tokens.token()).isCompletedWithValue(second);
    }

    private TokenRefresher started(Credentials credentials) {
        TokenRefresher tokens = new TokenRefresher(
                new TokenRefresher.Environment(
                        scheduler.clock(),
                        () -> TimeUnit.MILLISECONDS.toNanos(scheduler.clock().millis()),
                        new Random(56),
                        scheduler),
                (Credentials.Renewed) credentials);
        assertThat(tokens.token()).isNotDone();
        scheduler.runDue();
        return tokens;
    }

    private static GqException failure(CompletableFuture<String> token) {
        assertThat(token).isCompletedExceptionally();
        return token.handle((value, failure) -> Errors.fromCall("token", failure))
                .join();
    }
}
