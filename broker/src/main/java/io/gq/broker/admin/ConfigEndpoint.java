package io.gq.broker.admin;

import io.gq.broker.grpc.Answers;
import io.gq.broker.grpc.Requests;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.NodeId;
import io.gq.core.service.ConfigService;
import io.gq.proto.v1.AlterConfigRequest;
import io.gq.proto.v1.ApplyConfigRequest;
import io.gq.proto.v1.ConfigChange;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.ConfigResponse;
import io.gq.proto.v1.DescribeConfigRequest;
import io.gq.proto.v1.NodeSetting;
import io.gq.proto.v1.NodeSettings;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Translates the gRPC service {@code Config} into calls of {@link ConfigService}. */
public final class ConfigEndpoint extends ConfigGrpc.ConfigImplBase {

    private final ConfigService forClients;
    private final ClusterConfigService forPeers;

    public ConfigEndpoint(ConfigService forClients, ClusterConfigService forPeers) {
        this.forClients = forClients;
        this.forPeers = forPeers;
    }

    @Override
    public void describe(DescribeConfigRequest request, StreamObserver<ConfigResponse> out) {
        Answers.respond(
                out, caller -> forClients.describe(caller, nodes(request.getNodeIdsList())), ConfigEndpoint::response);
    }

    @Override
    public void alter(AlterConfigRequest request, StreamObserver<ConfigResponse> out) {
        Answers.respond(
                out,
                caller -> forClients.alter(caller, nodes(request.getNodeIdsList()), change(request.getChange())),
                ConfigEndpoint::response);
    }

    @Override
    public void apply(ApplyConfigRequest request, StreamObserver<NodeSettings> out) {
        Answers.answer(
                out,
                () -> forPeers.applyForwarded(
                        request.getClusterId(),
                        request.getNodeId(),
                        request.getPrincipal(),
                        change(request.getChange())),
                settings -> settings(request.getNodeId(), settings).build());
    }

    private static Set<NodeId> nodes(List<Integer> ids) {
        Set<NodeId> nodes = new HashSet<>();
        for (int id : ids) {
            if (id < 1) {
                throw Requests.invalid("broker", id, ">= 1");
            }
            nodes.add(new NodeId(id));
        }
        return nodes;
    }

    private static ConfigService.Change change(ConfigChange change) {
        return new ConfigService.Change(
                change.getSetMap(), Set.copyOf(change.getResetList()), change.getValidateOnly());
    }

    private static ConfigResponse response(List<ConfigService.BrokerSettings> brokers) {
        ConfigResponse.Builder response = ConfigResponse.newBuilder();
        for (ConfigService.BrokerSettings broker : brokers) {
            NodeSettings.Builder node = settings(broker.node().value(), broker.settings());
            if (broker.error() != null) {
                node.setError(ErrorMapping.toProto(broker.error()));
            }
            response.addBrokers(node);
        }
        return response.build();
    }

    private static NodeSettings.Builder settings(int node, List<ConfigService.Setting> settings) {
        NodeSettings.Builder all = NodeSettings.newBuilder().setNodeId(node);
        for (ConfigService.Setting setting : settings) {
            all.addSettings(NodeSetting.newBuilder()
                    .setKey(setting.key())
                    .setValue(setting.value())
                    .setOrigin(setting.origin())
                    .setStartupValue(setting.startupValue())
                    .setNeedsRestart(setting.needsRestart()));
        }
        return all;
    }
}
