package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.security.AclAuthorizer;
import io.gq.broker.security.SecurityState;
import io.gq.controller.image.AclTable;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.SecurityImage;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Authorizer;
import io.gq.core.security.KafkaCoded;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.SecurityMode;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Random ACL sets must give the same decisions as Kafka's own authorizer. */
class AclOracleTest {

    private static final List<String> USERS = List.of("ann", "anne", "bob");
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "0:0:0:0:0:0:0:1");
    private static final List<ResourceType> TYPES = List.of(
            ResourceType.TOPIC,
            ResourceType.TOPIC,
            ResourceType.GROUP,
            ResourceType.CLUSTER,
            ResourceType.TRANSACTIONAL_ID);
    /** No ACL grants CLUSTER_ACTION here, unlike in Kafka. */
    private static final List<Operation> REQUESTED =
            List.copyOf(EnumSet.complementOf(EnumSet.of(Operation.ALL, Operation.CLUSTER_ACTION)));

    private int allowed;
    private int denied;

    @Test
    void shouldDecideAndFilterLikeKafka() {
        Seeds.check(200, this::compare);

        assertThat(allowed).isGreaterThan(denied / 20);
        assertThat(denied).isGreaterThan(allowed / 20);
    }

    private void compare(Seeds seeds) throws IOException {
        List<Acl> created = Stream.generate(() -> acl(seeds))
                .limit(seeds.between(1, 80))
                .distinct()
                .toList();
        List<Acl> deleted = created.stream().filter(acl -> seeds.oneIn(5)).toList();
        AclTable table = AclTable.EMPTY.with(created).without(deleted);
        ClusterImage image = ClusterImage.EMPTY
                .change(1)
                .security(SecurityImage.EMPTY.withMode(SecurityMode.ENFORCED).withAcls(table))
                .build();
        Authorizer ours = new AclAuthorizer(
                new SecurityState(() -> image, () -> true, SecurityMode.OPEN, true), true, AuditSink.NONE);
        try (Metrics metrics = new Metrics();
                StandardAuthorizer kafka = new StandardAuthorizer()) {
            kafka.configure(Map.of());
            kafka.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
            created.forEach(acl -> kafka.addAcl(new Uuid(1, created.indexOf(acl)), standard(acl)));
            deleted.forEach(acl -> kafka.removeAcl(new Uuid(1, created.indexOf(acl))));
            kafka.completeInitialLoad();
            for (int i = 0; i < 300; i++) {
                compareDecision(seeds, ours, kafka, table);
            }
            for (int i = 0; i < 20; i++) {
                compareFilter(seeds, kafka, table);
            }
        }
    }

    private void compareDecision(Seeds seeds, Authorizer ours, StandardAuthorizer kafka, AclTable table)
            throws IOException {
        String user = seeds.pick(USERS);
        String host = seeds.pick(HOSTS);
        Operation operation = seeds.pick(REQUESTED);
        Resource resource = resource(seeds);
        if (resource.name().startsWith(Acl.WILDCARD) && resource.name().length() > 1) {
            return; // Kafka does not apply wildcard ACLs to such a name
        }
        Principal principal =
                new Principal(Principal.USER, user, LoginMethod.CERTIFICATE, "", new Origin("grpc", host, true));
        RequestContext context = new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 1, "", 0),
                "",
                InetAddress.getAllByName(host)[0],
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                new ListenerName("kafka"),
                SecurityProtocol.SSL,
                ClientInformation.EMPTY,
                false);
        ResourcePattern pattern =
                new ResourcePattern(type(resource.type()), resource.name(), pattern(PatternType.LITERAL));
        boolean expected = kafka.authorize(context, List.of(new Action(operation(operation), pattern, 1, false, false)))
                        .get(0)
                == AuthorizationResult.ALLOWED;

        assertThat(ours.allows(principal, operation, resource))
                .as(() -> user + " at " + host + ": " + operation + " " + resource + " with " + table.all())
                .isEqualTo(expected);
        allowed += expected ? 1 : 0;
        denied += expected ? 0 : 1;
    }

    private static void compareFilter(Seeds seeds, StandardAuthorizer kafka, AclTable table) {
        Acl sample = acl(seeds);
        AclFilter filter = new AclFilter(
                seeds.oneIn(2) ? null : sample.resourceType(),
                seeds.oneIn(3) ? null : sample.name(),
                seeds.oneIn(3) ? null : seeds.pick(PatternType.values()),
                seeds.oneIn(2) ? null : sample.principal(),
                seeds.oneIn(4) ? sample.host() : null,
                seeds.oneIn(4) ? sample.operation() : null,
                seeds.oneIn(4) ? sample.permission() : null);
        AclBindingFilter theirs = new AclBindingFilter(
                new ResourcePatternFilter(type(filter.resourceType()), filter.name(), pattern(filter.pattern())),
                new AccessControlEntryFilter(
                        filter.principal(),
                        filter.host(),
                        operation(filter.operation()),
                        permission(filter.permission())));

        assertThat(table.all().stream()
                        .filter(filter::matches)
                        .map(acl -> standard(acl).toBinding()))
                .as("%s", filter)
                .containsExactlyInAnyOrderElementsOf(kafka.acls(theirs));
    }

    private static Acl acl(Seeds seeds) {
        Resource resource = resource(seeds);
        return new Acl(
                resource.type(),
                resource.name(),
                seeds.pick(PatternType.LITERAL, PatternType.PREFIXED),
                Acl.USER + (seeds.oneIn(3) ? Acl.WILDCARD : seeds.pick(USERS)),
                seeds.oneIn(3) ? seeds.pick(HOSTS) : Acl.WILDCARD,
                seeds.oneIn(4) ? Operation.ALL : seeds.pick(Operation.values()),
                seeds.oneIn(4) ? Permission.DENY : Permission.ALLOW);
    }

    /** Short names over a small alphabet, so that they often are prefixes of each other. */
    private static Resource resource(Seeds seeds) {
        ResourceType type = seeds.pick(TYPES);
        String name = Stream.generate(() -> seeds.pick("a", "a", "b", ".", "*"))
                .limit(seeds.between(1, 4))
                .collect(Collectors.joining());
        return type == ResourceType.CLUSTER ? Resource.CLUSTER : new Resource(type, name);
    }

    private static StandardAcl standard(Acl acl) {
        return new StandardAcl(
                type(acl.resourceType()),
                acl.name(),
                pattern(acl.pattern()),
                acl.principal(),
                acl.host(),
                operation(acl.operation()),
                permission(acl.permission()));
    }

    private static org.apache.kafka.common.resource.ResourceType type(@Nullable ResourceType type) {
        return same(type, org.apache.kafka.common.resource.ResourceType.fromCode(code(type)));
    }

    private static org.apache.kafka.common.resource.PatternType pattern(@Nullable PatternType pattern) {
        return same(pattern, org.apache.kafka.common.resource.PatternType.fromCode(code(pattern)));
    }

    private static AclOperation operation(@Nullable Operation operation) {
        return same(operation, AclOperation.fromCode(code(operation)));
    }

    private static AclPermissionType permission(@Nullable Permission permission) {
        return same(permission, AclPermissionType.fromCode(code(permission)));
    }

    private static byte code(@Nullable KafkaCoded constant) {
        return (byte) (constant == null ? 1 : constant.code());
    }

    private static <E extends Enum<E>> E same(@Nullable KafkaCoded ours, E kafkas) {
        assertThat(kafkas.name()).isEqualTo(ours == null ? "ANY" : ours.name());
        return kafkas;
    }
}
