package io.gq.controller.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.gq.controller.ControllerConfig;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.Account;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.Decision;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.image.SecurityWire;
import io.gq.controller.image.StoredToken;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.Resource;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.core.service.Identity;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.AlterQuotaRequest;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.SecurityCommand;
import io.gq.proto.v1.SecurityRecord;
import io.gq.proto.v1.TokenRecord;
import io.gq.proto.v1.UserRecord;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SecurityControlTest {

    private static final Acl READ = Acl.allow("ann", Operation.READ, Resource.topic("t"));

    private ClusterImage image = ClusterImage.EMPTY.change(1).featureLevel(3).build();
    private long requests;

    @Test
    void shouldRestoreEverythingFromASnapshotAndKeepItsEncoding() {
        populate();
        byte[] bytes = ClusterImageCodec.encode(image);
        ClusterImage restored = ClusterImageCodec.decode(ByteBuffer.wrap(bytes));
        SecurityImage security = restored.security();

        assertThat(ClusterImageCodec.encode(restored)).isEqualTo(bytes);
        assertThat(security.mode()).isEqualTo(SecurityMode.ENFORCED);
        assertThat(security.accounts()).isEqualTo(image.security().accounts()).hasSize(2);
        assertThat(security.tokens()).isEqualTo(image.security().tokens()).hasSize(1);
        assertThat(security.quotas()).isEqualTo(image.security().quotas()).hasSize(1);
        assertThat(security.tenantOf("acme.x")).contains(new Tenant("acme", 1, 2, 3));
        assertThat(security.acls().deciding(List.of("User:ann"), "", Operation.DESCRIBE, Resource.topic("t")))
                .contains(READ);
        assertThat(HexFormat.of().formatHex(ScramMechanism.SCRAM_SHA_256.hash(bytes)))
                .isEqualTo("faefeb7b09db4b97e661cb9aed2638ff0e11437dc60d53e575e621c4b590fea0");
    }

    @Test
    void shouldLeaveNothingOfADeletedUser() {
        populate();
        accept(command().setDeleteUser("ann"));

        assertThat(image.security().tokens()).isEmpty();
        assertThat(image.security().quotas()).isEmpty();
        assertThat(image.security().acls().size()).isZero();
        assertRejected(command().setDeleteUser("ann"), ErrorCode.UNKNOWN_USER);
        assertRejected(command().setRevokeToken("id"), ErrorCode.UNKNOWN_TOKEN);
    }

    @Test
    void shouldKeepTheLastSuperuserAndLetOnlySuperusersChangeOne() {
        assertRejected(command().setSetMode("enforced"), ErrorCode.SECURITY_CHANGE_REJECTED);
        populate();
        SecurityCommand.Credentials.Builder noPassword =
                SecurityCommand.Credentials.newBuilder().setUser("admin").addDelete(1);

        assertRejected(command().setDeleteUser("admin"), ErrorCode.SECURITY_CHANGE_REJECTED);
        assertRejected(
                command().setAlterUser(SecurityWire.change("admin", UserChange.disable(true))),
                ErrorCode.SECURITY_CHANGE_REJECTED);
        assertRejected(command().setAlterCredentials(noPassword), ErrorCode.SECURITY_CHANGE_REJECTED);
        assertRejected(
                command().setFirstSuperuser(account(User.superuser("late"))), ErrorCode.SECURITY_CHANGE_REJECTED);
        SecurityCommand.Builder promotion =
                command().setAlterUser(SecurityWire.change("ann", new UserChange(true, null, null, null, null)));
        assertRejected(promotion.clone().setPrivileged(false), ErrorCode.UNAUTHORIZED);
        assertRejected(command().setPrivileged(false).setAlterCredentials(noPassword), ErrorCode.UNAUTHORIZED);
        assertRejected(command().setPrivileged(false).setCreateToken(token("t", "admin", 0)), ErrorCode.UNAUTHORIZED);

        accept(promotion);
        accept(command().setDeleteUser("admin"));
    }

    @Test
    void shouldApplyAConfiguredModeOnlyOnceAndNotWhileABrokerIsDown() {
        ClusterImage healthy = image;
        image = image.change(2)
                .broker(new BrokerImage(new PeerId(new NodeId(1), "0123456789abcdef"), 1, "", Map.of(), false))
                .build();
        assertRejected(command().setInitialMode("enforced"), ErrorCode.SECURITY_CHANGE_REJECTED);
        image = healthy;
        accept(command().setInitialMode("enforced"));
        accept(command().setInitialMode("observe"));

        assertThat(image.security().mode()).isEqualTo(SecurityMode.ENFORCED);
    }

    @Test
    void shouldAcceptARetryButNotASecondCreation() {
        SecurityCommand.Builder create = command().setCreateUser(account(User.named("ann")));
        accept(create);
        long version = image.version();
        accept(create);

        assertThat(image.version()).isEqualTo(version);
        assertRejected(command().setCreateUser(account(User.named("ann"))), ErrorCode.USER_EXISTS);
    }

    @Test
    void shouldNotGiveTheDeadLettersOfShareGroupsToATenant() {
        assertRejected(
                command().setPutTenant(SecurityWire.tenant(new Tenant("share", 0, 0, 0))),
                ErrorCode.SECURITY_CHANGE_REJECTED);
        accept(command().setPutTenant(SecurityWire.tenant(new Tenant("shares", 0, 0, 0))));
    }

    @Test
    void shouldKeepATenantWhileItHasUsers() {
        User admin = new User("acme.admin", false, true, false, false, List.of());
        assertRejected(command().setCreateUser(account(admin)), ErrorCode.UNKNOWN_TENANT);
        populate();
        accept(command().setCreateUser(account(admin)));

        assertRejected(command().setDeleteTenant("acme"), ErrorCode.SECURITY_CHANGE_REJECTED);
        accept(command().setDeleteUser("acme.admin"));
        accept(command().setDeleteTenant("acme"));
        assertRejected(command().setDeleteTenant("acme"), ErrorCode.UNKNOWN_TENANT);
    }

    @Test
    void shouldRejectChangesBeyondTheLimitsOrBeforeTheFeatureLevel() {
        accept(command().setCreateUser(account(User.named("ann"))));
        accept(command().setCreateToken(token("expired", "ann", 1)));
        IntStream.range(0, UserControl.TOKENS_PER_USER_MAX)
                .forEach(i -> accept(command().setCreateToken(token("t" + i, "ann", 0))));
        assertRejected(command().setCreateToken(token("more", "ann", 0)), ErrorCode.SECURITY_CHANGE_REJECTED);

        accept(command()
                .setCreateAcls(SecurityWire.acls(IntStream.range(0, SecurityControl.ACLS_MAX)
                        .mapToObj(i -> Acl.allow("u" + i % 100, Operation.READ, Resource.topic("t" + i)))
                        .toList())));
        assertRejected(command().setCreateAcls(SecurityWire.acls(List.of(READ))), ErrorCode.SECURITY_CHANGE_REJECTED);
        assertRejected(
                command().setCreateAcls(AclList.newBuilder().addAcls(AclBinding.getDefaultInstance())),
                ErrorCode.INVALID_REQUEST);

        image = ClusterImage.EMPTY.change(1).featureLevel(2).build();
        assertRejected(command().setSetMode("observe"), ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void shouldRestoreOnlyWhatTheClusterLacks() {
        populate();
        SecurityImage before = image.security();
        Acl write = Acl.allow("acme.boss", Operation.WRITE, Resource.topic("acme.t"));
        SecurityRecord saved = SecurityRecord.newBuilder()
                .setMode("open")
                .addTenants(SecurityWire.tenant(new Tenant("acme", 9, 9, 9)))
                .addTenants(SecurityWire.tenant(new Tenant("beta", 4, 5, 6)))
                .addUsers(account(User.superuser("ann")))
                .addUsers(account(new User("beta.boss", false, true, false, false, List.of())))
                .addTokens(token("of-another-ann", "ann", 0))
                .addTokens(token("valid", "beta.boss", 0))
                .addTokens(token("expired", "beta.boss", 1))
                .addQuotas(SecurityWire.quota(new Quota(QuotaEntity.ofUser("ann"), Map.of("request_rate", 9.0))))
                .addQuotas(SecurityWire.quota(new Quota(QuotaEntity.ofUser("bob"), Map.of("request_rate", 9.0))))
                .addAllAcls(SecurityWire.acls(List.of(READ, write)).getAclsList())
                .build();

        accept(command().setRestore(saved));
        accept(command().setRestore(saved));

        SecurityImage after = image.security();
        assertThat(after.mode()).isEqualTo(SecurityMode.ENFORCED);
        assertThat(after.accounts()).containsAll(before.accounts()).hasSize(3);
        assertThat(after.tenants()).containsExactly(new Tenant("acme", 1, 2, 3), new Tenant("beta", 4, 5, 6));
        assertThat(after.tokens()).map(stored -> stored.token().id()).containsExactly("id", "valid");
        assertThat(after.quotas()).containsAll(before.quotas()).hasSize(2);
        assertThat(after.acls().all()).containsExactlyInAnyOrder(READ, write);
    }

    @Test
    void shouldRestoreNothingOfARejectedPart() {
        SecurityRecord saved = SecurityRecord.newBuilder()
                .addUsers(account(User.named("ann")))
                .addTokens(token("id", "nobody", 0))
                .build();

        assertRejected(command().setRestore(saved), ErrorCode.UNKNOWN_USER);
    }

    @Test
    void shouldRejectARepeatedCommandOnceItsObjectHasASuccessor() {
        image = image.change(1)
                .featureLevel(Feature.NAMED_IDENTITIES.level() - 1)
                .build();
        populate();
        assertThat(image.security().identity(Identity.Kind.USER, "ann").id()).isEqualTo("0");
        image = image.change(1).featureLevel(Feature.NAMED_IDENTITIES.level()).build();

        for (int generation = 0; generation < 2; generation++) {
            String user = image.security().identity(Identity.Kind.USER, "ann").id();
            String tenant =
                    image.security().identity(Identity.Kind.TENANT, "acme").id();
            accept(command()
                    .setAlterUser(SecurityWire.change("ann", UserChange.disable(true)))
                    .setExpectedId(user));
            accept(command().setDeleteUser("ann").setExpectedId(user));
            accept(command().setDeleteTenant("acme").setExpectedId(tenant));
            accept(command().setRestore(SecurityRecord.newBuilder().addUsers(account(User.named("ann")))));
            accept(command().setPutTenant(SecurityWire.tenant(new Tenant("acme", 1, 2, 3))));
            image = ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(image)));

            assertRejected(command().setDeleteUser("ann").setExpectedId(user), ErrorCode.CONFLICT);
            assertRejected(command().setDeleteTenant("acme").setExpectedId(tenant), ErrorCode.CONFLICT);
        }
    }

    @Test
    void shouldKeepTheExpectationOutOfTheLogUntilTheUpgradeIsFinalized() {
        ControllerProposals proposals =
                new ControllerProposals(new ManualClock(), new SplittableRandom(1), ControllerConfig.defaults());
        SecurityCommand deletion =
                command().setDeleteUser("ann").setExpectedId("0").build();
        for (int level : List.of(4, 5)) {
            ControllerCommand logged = proposals
                    .changeSecurity(image.change(1).featureLevel(level).build(), deletion)
                    .command();

            assertThat(logged.getNeedsFeatureLevel()).isEqualTo(level == 5 ? 5 : 3);
            assertThat(logged.getChangeSecurity().getExpectedId()).isEqualTo(level == 5 ? "0" : "");
        }
    }

    private void populate() {
        accept(command().setFirstSuperuser(account(User.superuser("admin"))));
        accept(command().setCreateUser(account(new User("ann", false, false, false, true, List.of("staff")))));
        accept(command().setCreateToken(token("id", "ann", 0)));
        accept(command().setCreateAcls(SecurityWire.acls(List.of(READ))));
        accept(command()
                .setAlterQuota(AlterQuotaRequest.newBuilder()
                        .setEntity(SecurityWire.entity(QuotaEntity.ofUser("ann")))
                        .putSet("request_rate", 5)));
        accept(command().setPutTenant(SecurityWire.tenant(new Tenant("acme", 1, 2, 3))));
        accept(command().setSetMode("enforced"));
    }

    private SecurityCommand.Builder command() {
        return SecurityCommand.newBuilder()
                .setPrivileged(true)
                .setRequestId(++requests)
                .setSecret(ByteString.copyFromUtf8("secret" + requests));
    }

    private void accept(SecurityCommand.Builder command) {
        Decision decision = SecurityControl.decide(image, command.build(), 10);
        assertThat(decision.message()).isEmpty();
        image = decision.image();
    }

    private void assertRejected(SecurityCommand.Builder command, ErrorCode code) {
        Decision decision = SecurityControl.decide(image, command.build(), 10);
        assertThat(decision.error()).as(decision.message()).isEqualTo(code);
        assertThat(decision.image()).isSameAs(image);
    }

    private static UserRecord account(User user) {
        return SecurityWire.account(Account.of(
                user,
                List.of(new ScramCredential(
                        ScramMechanism.SCRAM_SHA_256, new byte[] {1}, 4096, new byte[32], new byte[32]))));
    }

    private static TokenRecord token(String id, String owner, long expiresMs) {
        return SecurityWire.storedToken(
                new StoredToken(new Token(id, owner, "", 1, expiresMs), ByteString.copyFromUtf8("hash")));
    }
}
