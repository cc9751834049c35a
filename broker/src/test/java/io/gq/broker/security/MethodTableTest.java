package io.gq.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AmqpPeerGrpc;
import io.gq.proto.v1.BackupsGrpc;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.DiagnosticsGrpc;
import io.gq.proto.v1.ExchangesGrpc;
import io.gq.proto.v1.ForwardingGrpc;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.IssuersGrpc;
import io.gq.proto.v1.LoadsGrpc;
import io.gq.proto.v1.LoginGrpc;
import io.gq.proto.v1.MovesGrpc;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.RoutePeerGrpc;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.ScalingGrpc;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.TransactionPeerGrpc;
import io.gq.proto.v1.TransactionsGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MethodTableTest {

    @Test
    void shouldHaveOneEntryForEveryMethodServedAndNoOther() {
        Set<String> served = Stream.of(
                        BrokerGrpc.getServiceDescriptor(),
                        AdminGrpc.getServiceDescriptor(),
                        GroupsGrpc.getServiceDescriptor(),
                        TransactionsGrpc.getServiceDescriptor(),
                        ConfigGrpc.getServiceDescriptor(),
                        DiagnosticsGrpc.getServiceDescriptor(),
                        MovesGrpc.getServiceDescriptor(),
                        QueuesGrpc.getServiceDescriptor(),
                        ScalingGrpc.getServiceDescriptor(),
                        HalfMessagesGrpc.getServiceDescriptor(),
                        SchedulesGrpc.getServiceDescriptor(),
                        BackupsGrpc.getServiceDescriptor(),
                        LoadsGrpc.getServiceDescriptor(),
                        RoutePeerGrpc.getServiceDescriptor(),
                        AmqpPeerGrpc.getServiceDescriptor(),
                        ExchangesGrpc.getServiceDescriptor(),
                        RoutesGrpc.getServiceDescriptor(),
                        LoginGrpc.getServiceDescriptor(),
                        SecurityGrpc.getServiceDescriptor(),
                        IssuersGrpc.getServiceDescriptor(),
                        PeerGrpc.getServiceDescriptor(),
                        ForwardingGrpc.getServiceDescriptor(),
                        TransactionPeerGrpc.getServiceDescriptor(),
                        HealthGrpc.getServiceDescriptor(),
                        ServerReflectionGrpc.getServiceDescriptor())
                .map(ServiceDescriptor::getMethods)
                .flatMap(methods -> methods.stream().map(MethodDescriptor::getFullMethodName))
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(new TreeSet<>(MethodTable.methods())).isEqualTo(served);
    }

    @Test
    void shouldAskForThePeersPermissionForEveryMethodOfTheServicePeer() {
        assertThat(PeerGrpc.getServiceDescriptor().getMethods())
                .allMatch(m -> MethodTable.access(m.getFullMethodName()).orElseThrow() == MethodTable.Access.BROKER);
        assertThat(AdminGrpc.getServiceDescriptor().getMethods())
                .noneMatch(m -> MethodTable.access(m.getFullMethodName()).orElseThrow() == MethodTable.Access.BROKER);
    }

    @Test
    void shouldKnowNoOperationForAnUnknownMethod() {
        assertThat(MethodTable.access("gq.v1.Broker/Whatever")).isEmpty();
    }
}
