package io.gq.kafka.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.Quotas;
import io.gq.core.security.LoginLapsedException;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.SecurityMode;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.ProcessBudgets;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaMetrics;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.security.Login;
import io.gq.kafka.security.PendingLogins;
import io.gq.testing.FakeLogins;
import io.gq.testing.ManualClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins and quotas on in-memory channels, with manual time. */
class ConnectionSecurityTest {
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(5);

    private final ManualClock clock = new ManualClock();
    private final FakeLogins logins = new FakeLogins();
    private final PendingLogins pending = new PendingLogins();
    private final Quotas quotas = Quotas.unmetered(this::nanos);
    private final ProcessBudgets budgets =
            new ProcessBudgets(new ByteBudget(1 << 20), new PartitionBudgets(1 << 20), new ByteBudget(1 << 20));
    private final List<Client> clients = new ArrayList<>();
    private final List<RequestContext> served = new ArrayList<>();
    private CompletableFuture<Void> responses = CompletableFuture.completedFuture(null);

    @BeforeEach
    void enforce() {
        logins.mode = SecurityMode.ENFORCED;
    }

    @AfterEach
    void checkThatSessionsAreReleased() {
        clients.forEach(Client::finishAndReleaseAll);
        assertThat(logins.sessions).isEmpty();
    }

    @Test
    void shouldServeAUserUntilTheBrokerEndsItsSession() {
        Client client = loggedIn();
        advance(Duration.ofMinutes(1));
        client.send(new MetadataRequestData(), 1);
        assertThat(served).extracting(context -> context.principal().name()).containsExactly("alice");
        logins.sessions.get(0).end();
        client.runPendingTasks();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void shouldServeNothingBetweenTheEndOfASessionAndItsAnnouncement() {
        Client client = loggedIn();
        logins.sessions.get(0).endUnannounced();

        client.send(new MetadataRequestData(), 1);

        assertThat(served).isEmpty();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void shouldCloseInsteadOfRespondingToAFetchThatOutlivedItsSession() {
        Client fetching = loggedIn();
        Client sharing = loggedIn();
        responses = new CompletableFuture<>();
        fetching.send(new FetchRequestData(), 4);
        sharing.send(new ShareFetchRequestData().setGroupId("g").setMemberId("m"), 1);
        assertThat(served).hasSize(2);

        logins.sessions.forEach(session -> session.endUnannounced());
        responses.complete(null);
        advance(Duration.ofMillis(100));

        assertThat(clients).allSatisfy(client -> {
            assertThat(client.outboundMessages()).isEmpty();
            assertThat(client.isOpen()).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"\0alice\0wrong", "bob\0alice\0correct", "alice", "\0alice\0correct\0"})
    void shouldReportAFailedLoginAndServeNothingAfterIt(String message) {
        Client client = new Client("127.0.0.1");
        client.handshake("PLAIN");
        assertThat(client.authenticate(message).errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void shouldLogInWithBareTokensAfterTheFirstVersionOfTheHandshake() {
        Client client = new Client("127.0.0.1");
        client.sendBareToken("\0alice\0correct");
        ByteBuf answer = client.readOutbound();
        assertThat(ByteBufUtil.getBytes(answer)).as("an empty token").containsExactly(0, 0, 0, 0);
        answer.release();

        client.call(new MetadataRequestData(), 1);
        assertThat(served).extracting(context -> context.principal().name()).containsExactly("alice");
        var renewal = (SaslHandshakeResponseData) client.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 0);
        assertThat(renewal.errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 20, LoginGate.REQUEST_BYTES_MAX + 1})
    void shouldCloseWithoutAResponseAfterAnInvalidBareToken(int length) {
        Client client = new Client("127.0.0.1");
        client.sendBareToken("x".repeat(length));
        assertThat(client.outboundMessages()).isEmpty();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void shouldCloseOnAnyOtherRequestBeforeOrDuringAnExchange() {
        Client anonymous = new Client("127.0.0.1");
        Client halfway = new Client("127.0.0.1");
        halfway.handshake("PLAIN");
        Client renewing = loggedIn();
        renewing.handshake("PLAIN");
        clients.forEach(client -> client.send(new MetadataRequestData(), 1));
        assertThat(served).isEmpty();
        assertThat(List.of(anonymous, halfway, renewing)).noneMatch(Client::isOpen);
    }

    @Test
    void shouldOfferPlainOnlyOnAConfidentialConnection() {
        SaslHandshakeResponseData response = new Client("192.0.2.1").handshake("PLAIN");
        assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(response.mechanisms()).containsExactly("SCRAM-SHA-256", "SCRAM-SHA-512");
    }

    @Test
    void shouldRejectSaslRequestsOutOfOrder() {
        logins.mode = SecurityMode.OPEN;
        assertThat(new Client("127.0.0.1").authenticate("\0alice\0correct").errorCode())
                .isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        Client anonymous = new Client("127.0.0.1");
        anonymous.call(new MetadataRequestData(), 1);
        assertThat(anonymous.handshake("PLAIN").errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        assertThat(clients).noneMatch(Client::isOpen);
    }

    @Test
    void shouldDisconnectWithoutAFinalErrorIfTheLoginCannotBeVerifiedYet() {
        Client client = new Client("127.0.0.1");
        client.handshake("SCRAM-SHA-256");
        client.send(new SaslAuthenticateRequestData(), 1);
        assertThat(client.outboundMessages()).isEmpty();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void shouldRenewASessionOnlyForTheSameUserAndMechanism() {
        Client client = loggedIn();
        logins.expiry = clock.instant().plusSeconds(60);
        client.handshake("PLAIN");
        assertThat(client.authenticate("\0alice\0correct").sessionLifetimeMs()).isEqualTo(60_000);
        assertThat(logins.sessions)
                .singleElement()
                .matches(session -> session.expiry().isPresent());

        advance(Duration.ofSeconds(60));
        client.handshake("PLAIN");
        assertThat(client.authenticate("\0alice\0correct").sessionLifetimeMs())
                .as("0 would mean unlimited")
                .isEqualTo(1);
        client.handshake("PLAIN");
        assertThat(client.authenticate("\0bob\0correct").errorCode())
                .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(loggedIn().handshake("SCRAM-SHA-512").errorCode())
                .isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(clients).noneMatch(Client::isOpen);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "n,,^auth=Bearer ann.correct^^|true",
                "n,a=ann,^host=broker^auth=bearer ann.correct^traceId=1^^|true",
                "n,a=corp:ann,^auth=Bearer ann.correct^^|true",
                "n,a=bob,^auth=Bearer ann.correct^^|false",
                "n,,^auth=Bearer ann.wrong^^|false",
                "n,,^auth=Basic ann.correct^^|false",
                "p=tls-unique,,^auth=Bearer ann.correct^^|false",
                "^|false"
            })
    void shouldLogInWithABearerTokenOnlyAsItsUser(String message, boolean accepted) {
        Client client = new Client("127.0.0.1");
        client.handshake("OAUTHBEARER");

        assertThat(client.authenticate(message.replace('^', '\u0001')).errorCode())
                .isEqualTo((accepted ? Errors.NONE : Errors.SASL_AUTHENTICATION_FAILED).code());
        assertThat(client.isOpen()).isEqualTo(accepted);
        assertThat(new Client("192.0.2.1").handshake("OAUTHBEARER").errorCode())
                .isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
    }

    @Test
    void shouldFinishARequestAtTheExpiryOfAJwtAndThenAcceptOnlyANewLogin() {
        Client renewing = loggedIn();
        Client careless = loggedIn();
        responses = new CompletableFuture<>();
        clients.forEach(client -> client.send(new FetchRequestData(), 4));

        List.copyOf(logins.sessions).forEach(session -> session.end(new LoginLapsedException()));
        advance(Duration.ofMillis(100));
        responses.complete(null);
        advance(Duration.ofMillis(100));

        clients.forEach(client -> assertThat(client.receive(ApiKeys.FETCH, 4)).isNotNull());
        renewing.handshake("PLAIN");
        renewing.authenticate("\0alice\0correct");
        clients.forEach(client -> client.send(new MetadataRequestData(), 1));
        assertThat(served).hasSize(3);
        assertThat(renewing.isOpen()).isTrue();
        assertThat(careless.isOpen()).isFalse();
    }

    @Test
    void shouldLimitTheSizeTimeAndNumberOfPendingLogins() {
        Client large = new Client("127.0.0.1");
        large.send(new SaslAuthenticateRequestData().setAuthBytes(new byte[LoginGate.REQUEST_BYTES_MAX]), 1);
        assertThat(large.isOpen()).isFalse();
        assertThat(large.outboundMessages()).isEmpty();

        Client user = loggedIn();
        List<Client> silent = Stream.generate(() -> new Client("127.0.0.1"))
                .limit(PendingLogins.PER_ADDRESS_MAX)
                .toList();
        assertThat(silent).allMatch(Client::isOpen);
        assertThat(new Client("127.0.0.1").isOpen()).isFalse();
        assertThat(new Client("127.0.0.2").isOpen()).isTrue();
        advance(LOGIN_TIMEOUT);
        assertThat(clients).filteredOn(Client::isOpen).containsExactly(user);
        assertThat(new Client("127.0.0.1").isOpen()).isTrue();
    }

    @Test
    void shouldLeaveTheWritesOfAClientThatIgnoresTheThrottleTimeUnread() {
        limit("producer_byte_rate", 10_000);
        Client client = loggedIn();
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTransactionalId("x".repeat(25_000));
        assertThat(((ProduceResponseData) client.call(request, 7)).throttleTimeMs())
                .isBetween(2000, 2010);
        client.send(request, 7);
        advance(Duration.ofMillis(1900));
        assertThat(served).hasSize(1);
        assertThat(budgets.produce().used()).isZero();
        advance(Duration.ofMillis(200));
        assertThat(served).hasSize(2);
    }

    @Test
    void shouldCapFetchesAndAllowNoRecordsWhileTheDebtIsLarge() {
        limit("consumer_byte_rate", 1000);
        Client client = loggedIn();
        client.call(new FetchRequestData(), 4);
        assertThat(served.get(0).connection().fetchBytesMax()).isEqualTo(500);
        quotas.limiter(QuotaKey.CONSUMER_BYTE_RATE, served.get(0).principal(), "")
                .charge(100_000);
        client.send(new FetchRequestData(), 4);
        advance(Duration.ofSeconds(1));
        assertThat(((FetchResponseData) client.receive(ApiKeys.FETCH, 4)).throttleTimeMs())
                .isEqualTo(5000);
        assertThat(served.get(1).connection().fetchBytesMax()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"request_rate", "connection_creation_rate"})
    void shouldShareARateAmongTheConnectionsOfAUserButNotDelayHeartbeats(String key) {
        limit(key, 2);
        for (int i = 0; i < 30; i++) {
            loggedIn().send(new MetadataRequestData(), 1);
        }
        assertThat(served).hasSize(3);
        advance(Duration.ofSeconds(10));
        assertThat(served).hasSize(23);
        loggedIn().send(new HeartbeatRequestData(), 1);
        assertThat(served).hasSize(24);
        quotas.update(List.of());
        advance(Duration.ofSeconds(1));
        assertThat(served).hasSize(31);
    }

    private void limit(String key, double rate) {
        quotas.update(List.of(new Quota(QuotaEntity.ofUser("alice"), Map.of(key, rate))));
    }

    private long nanos() {
        return Duration.between(ManualClock.START, clock.instant()).toNanos();
    }

    private void advance(Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 100) {
            clock.advance(Duration.ofMillis(100));
            for (Client client : clients) {
                client.advanceTimeBy(100, TimeUnit.MILLISECONDS);
                client.runPendingTasks();
                client.runPendingTasks();
            }
        }
    }

    private Client loggedIn() {
        Client client = new Client("127.0.0.1");
        client.handshake("PLAIN");
        assertThat(client.authenticate("\0alice\0" + FakeLogins.PASSWORD).errorCode())
                .isZero();
        return client;
    }

    private CompletableFuture<ApiMessage> serve(RequestContext context, ApiMessage request) {
        served.add(context);
        return responses.thenApply(
                due -> ApiKeys.forId(request.apiKey()).messageType.newResponse());
    }

    private final class Client extends EmbeddedChannel {
        private final String address;

        Client(String address) {
            this.address = address;
            freezeTime();
            ApiRegistry apis = new ApiRegistry();
            Login.register(apis);
            apis.add(MetadataRequestData.class, 1, 1, ConnectionSecurityTest.this::serve);
            apis.add(HeartbeatRequestData.class, 1, 1, ConnectionSecurityTest.this::serve);
            apis.add(ShareFetchRequestData.class, 1, 1, ConnectionSecurityTest.this::serve);
            apis.add(ProduceRequestData.class, 7, 7, ConnectionSecurityTest.this::serve);
            apis.add(FetchRequestData.class, 4, 4, ConnectionSecurityTest.this::serve);
            Address local = new Address("localhost", 0);
            ConnectionLimits limits = new ConnectionLimits(10, 1 << 20, Duration.ofMinutes(10), LOGIN_TIMEOUT);
            ConnectionEnvironment env = new ConnectionEnvironment(
                    ConnectionSecurityTest.this::nanos,
                    clock,
                    Runnable::run,
                    Runnable::run,
                    budgets,
                    new ByteBudget(1 << 20),
                    () -> 1 << 20,
                    logins,
                    pending,
                    new ClientConnections(InstantSource.system()),
                    quotas,
                    new FileSender(() -> 0, KafkaMetrics.NONE),
                    KafkaMetrics.NONE);
            pipeline()
                    .addLast(new KafkaConnection(
                            env, apis, new KafkaListener("kafka", local, local, Optional.empty(), limits), this));
            runPendingTasks();
            clients.add(this);
        }

        @Override
        public SocketAddress remoteAddress() {
            return new InetSocketAddress(address, 1);
        }

        SaslHandshakeResponseData handshake(String mechanism) {
            return (SaslHandshakeResponseData) call(new SaslHandshakeRequestData().setMechanism(mechanism), 1);
        }

        SaslAuthenticateResponseData authenticate(String message) {
            return (SaslAuthenticateResponseData)
                    call(new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(UTF_8)), 1);
        }

        void sendBareToken(String token) {
            var handshake = (SaslHandshakeResponseData) call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 0);
            assertThat(handshake.errorCode()).isZero();
            writeInbound(Unpooled.buffer().writeInt(token.length()).writeBytes(token.getBytes(UTF_8)));
        }

        ApiMessage call(ApiMessage request, int version) {
            send(request, version);
            return receive(ApiKeys.forId(request.apiKey()), version);
        }

        void send(ApiMessage request, int version) {
            RequestHeaderData header =
                    new RequestHeaderData().setRequestApiKey(request.apiKey()).setRequestApiVersion((short) version);
            short headerVersion = ApiKeys.forId(request.apiKey()).requestHeaderVersion((short) version);
            ByteBuffer body = RequestUtils.serialize(header, headerVersion, request, (short) version);
            writeInbound(Unpooled.buffer().writeInt(body.remaining()).writeBytes(body));
        }

        ApiMessage receive(ApiKeys api, int version) {
            ByteBuf frame = readOutbound();
            ApiMessage response = api.messageType.newResponse();
            response.read(
                    new ByteBufferAccessor(Unpooled.copiedBuffer(frame.skipBytes(2 * Integer.BYTES))
                            .nioBuffer()),
                    (short) version);
            frame.release();
            return response;
        }
    }
}
