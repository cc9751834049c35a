package io.gq.it.kafka;

import static io.gq.it.kafka.KafkaTestBroker.admin;
import static io.gq.it.kafka.KafkaTestBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.RouteRules;
import io.gq.it.cluster.RawKafkaClient;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(KafkaTestBroker.class)
class KafkaTopicAdminTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldListNeitherTheIdNorAPartitionOfANewTopicWithoutALeader(boolean allTopics) {
        String topic = KafkaTestBroker.unusedName();
        var create = new CreateTopicsRequestData().setTimeoutMs(0);
        create.topics()
                .add(new CreatableTopic().setName(topic).setNumPartitions(8).setReplicationFactor((short) 1));
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(allTopics ? null : List.of(new MetadataRequestTopic().setName(topic)));
        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            assertThat(client.call(create, 7, CreateTopicsResponseData.class)
                            .topics()
                            .find(topic)
                            .errorCode())
                    .isZero();

            var listed = await().atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .pollInSameThread()
                    .until(
                            () -> client.call(request, 12, MetadataResponseData.class)
                                    .topics()
                                    .find(topic),
                            found -> found != null
                                    && (found.errorCode() != Errors.LEADER_NOT_AVAILABLE.code()
                                            || !found.topicId().equals(Uuid.ZERO_UUID)));

            assertThat(listed.partitions()).hasSize(8).allMatch(partition -> partition.leaderId() == 1);
        }
        get(admin().deleteTopics(List.of(topic)).all());
    }

    @Test
    void shouldDeleteTheTargetOfARouteTogetherWithItsSource() {
        String source = KafkaTestBroker.topic(1);
        String target = KafkaTestBroker.topic(1);
        try (GqClient gq = GqClient.connect(KafkaTestBroker.grpcAddress());
                RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            gq.admin()
                    .routes()
                    .create(new NewRoute(source, source, RouteRules.firstMatch().otherwise(target)));

            assertThat(delete(client, target)).containsExactly(Errors.POLICY_VIOLATION);
            assertThat(delete(client, target, source)).containsExactly(Errors.NONE, Errors.NONE);
        }
    }

    @Test
    void shouldReportToAnAnonymousClientThatAclsAreDisabled() {
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));

        assertThat(List.of(
                        admin().describeAcls(AclBindingFilter.ANY).values(),
                        admin().createAcls(List.of(acl)).all(),
                        admin().deleteAcls(List.of(acl.toFilter())).all()))
                .allSatisfy(result -> assertThatThrownBy(() -> get(result))
                        .isInstanceOf(SecurityDisabledException.class)
                        .hasMessageContaining("requires a login"));
    }

    private static List<Errors> delete(RawKafkaClient client, String... topics) {
        var request = new DeleteTopicsRequestData().setTopicNames(List.of(topics));
        return client.call(request, 5, DeleteTopicsResponseData.class).responses().stream()
                .map(result -> Errors.forCode(result.errorCode()))
                .toList();
    }
}
