package io.gq.it.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.RawKafkaClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/** Samples of SASL and of the APIs for ACLs, SCRAM credentials and quotas. Each mixes valid and invalid items. */
final class SecuritySamples {
    private static final byte ANY = 1;
    private static final byte SCRAM_SHA_256 = 1;

    private SecuritySamples() {}

    static void addTo(Map<ApiKeys, ApiSample> samples) {
        samples.put(
                ApiKeys.SASL_HANDSHAKE,
                (client, version) -> assertThat(handshake(client, version)).isEqualTo(Errors.NONE));
        samples.put(ApiKeys.SASL_AUTHENTICATE, SecuritySamples::logIn);
        List.of(ApiKeys.CREATE_ACLS, ApiKeys.DESCRIBE_ACLS, ApiKeys.DELETE_ACLS)
                .forEach(api -> samples.put(api, SecuritySamples::acls));
        List.of(ApiKeys.ALTER_CLIENT_QUOTAS, ApiKeys.DESCRIBE_CLIENT_QUOTAS)
                .forEach(api -> samples.put(api, SecuritySamples::quotas));
        List.of(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS)
                .forEach(api -> samples.put(api, SecuritySamples::credentials));
    }

    private static Errors handshake(RawKafkaClient client, int version) {
        return Errors.forCode(client.call(
                        new SaslHandshakeRequestData().setMechanism("PLAIN"), version, SaslHandshakeResponseData.class)
                .errorCode());
    }

    private static void logIn(RawKafkaClient client, int version) {
        assertThat(handshake(client, 1)).isEqualTo(Errors.NONE);
        var request = new SaslAuthenticateRequestData()
                .setAuthBytes(("\0admin\0" + KafkaTestBroker.ADMIN_PASSWORD).getBytes(UTF_8));
        assertThat(client.call(request, version, SaslAuthenticateResponseData.class)
                        .errorCode())
                .isZero();
    }

    private static void acls(RawKafkaClient client, int version) {
        logIn(client, 2);
        String topic = KafkaTestBroker.unusedName();
        AclCreation valid = new AclCreation()
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName(topic)
                .setResourcePatternType(PatternType.PREFIXED.code())
                .setPrincipal("User:alice")
                .setHost("*")
                .setOperation(AclOperation.WRITE.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
        var create = new CreateAclsRequestData()
                .setCreations(List.of(
                        valid.duplicate().setPrincipal("alice"),
                        valid,
                        valid.duplicate().setOperation(ANY)));
        assertThat(client.call(create, version, CreateAclsResponseData.class).results())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.INVALID_REQUEST, Errors.NONE, Errors.INVALID_REQUEST);

        var describe = new DescribeAclsRequestData()
                .setResourceTypeFilter(ANY)
                .setResourceNameFilter(topic + ".eu")
                .setPatternTypeFilter(PatternType.MATCH.code())
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(ANY);
        assertThat(client.call(describe, version, DescribeAclsResponseData.class)
                        .resources())
                .extracting(resource ->
                        resource.resourceName() + " " + resource.acls().get(0).principal())
                .containsExactly(topic + " User:alice");
        assertThat(client.call(describe.duplicate().setOperation((byte) 0), version, DescribeAclsResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.INVALID_REQUEST.code());

        DeleteAclsFilter filter = new DeleteAclsFilter()
                .setResourceTypeFilter(ANY)
                .setResourceNameFilter(topic)
                .setPatternTypeFilter(ANY)
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(ANY);
        var delete = new DeleteAclsRequestData()
                .setFilters(List.of(filter.duplicate().setOperation((byte) 0), filter));
        assertThat(client.call(delete, version, DeleteAclsResponseData.class).filterResults())
                .extracting(result -> Errors.forCode(result.errorCode()) + " "
                        + result.matchingAcls().size())
                .containsExactly("INVALID_REQUEST 0", "NONE 1");
        assertThat(client.call(describe, version, DescribeAclsResponseData.class)
                        .resources())
                .isEmpty();
    }

    private static void quotas(RawKafkaClient client, int version) {
        logIn(client, 2);
        String user = KafkaTestBroker.unusedName();
        var alter = new AlterClientQuotasRequestData()
                .setEntries(List.of(quota(user, "request_percentage"), quota(user, "producer_byte_rate")));
        assertThat(client.call(alter, version, AlterClientQuotasResponseData.class)
                        .entries())
                .extracting(entry -> Errors.forCode(entry.errorCode()))
                .containsExactly(Errors.INVALID_REQUEST, Errors.NONE);

        var describe = new DescribeClientQuotasRequestData()
                .setComponents(List.of(new ComponentData().setEntityType("user").setMatch(user)));
        assertThat(client.call(describe, version, DescribeClientQuotasResponseData.class)
                        .entries())
                .singleElement()
                .satisfies(entry -> {
                    assertThat(entry.entity())
                            .extracting(part -> part.entityName())
                            .containsExactly(user, null);
                    assertThat(entry.values())
                            .extracting(value -> value.key() + "=" + value.value())
                            .containsExactly("producer_byte_rate=50.0");
                });
        assertThat(client.call(describe.setStrict(true), version, DescribeClientQuotasResponseData.class)
                        .entries())
                .isEmpty();
    }

    private static AlterClientQuotasRequestData.EntryData quota(String user, String key) {
        return new AlterClientQuotasRequestData.EntryData()
                .setEntity(List.of(
                        new AlterClientQuotasRequestData.EntityData()
                                .setEntityType("user")
                                .setEntityName(user),
                        new AlterClientQuotasRequestData.EntityData()
                                .setEntityType("client-id")
                                .setEntityName(null)))
                .setOps(List.of(
                        new AlterClientQuotasRequestData.OpData().setKey(key).setValue(50)));
    }

    private static void credentials(RawKafkaClient client, int version) {
        logIn(client, 2);
        String user = KafkaTestBroker.unusedName();
        ScramCredentialUpsertion valid = new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism(SCRAM_SHA_256)
                .setIterations(4096)
                .setSalt(new byte[16])
                .setSaltedPassword(new byte[32]);
        var alter = new AlterUserScramCredentialsRequestData()
                .setDeletions(
                        List.of(new ScramCredentialDeletion().setName("missing").setMechanism(SCRAM_SHA_256)))
                .setUpsertions(List.of(
                        valid,
                        valid.duplicate().setName("weak").setIterations(1),
                        valid.duplicate().setName("md5").setMechanism((byte) 9),
                        valid.duplicate().setName("twice"),
                        valid.duplicate().setName("twice")));
        assertThat(client.call(alter, version, AlterUserScramCredentialsResponseData.class)
                        .results())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(
                        Errors.RESOURCE_NOT_FOUND,
                        Errors.NONE,
                        Errors.UNACCEPTABLE_CREDENTIAL,
                        Errors.UNSUPPORTED_SASL_MECHANISM,
                        Errors.DUPLICATE_RESOURCE);

        var describe = new DescribeUserScramCredentialsRequestData()
                .setUsers(List.of(new UserName().setName(user), new UserName().setName("weak")));
        var results = client.call(describe, version, DescribeUserScramCredentialsResponseData.class)
                .results();
        assertThat(results.get(0).credentialInfos()).singleElement().matches(info -> info.iterations() == 4096);
        assertThat(results.get(1).errorCode()).isEqualTo(Errors.RESOURCE_NOT_FOUND.code());
    }
}
