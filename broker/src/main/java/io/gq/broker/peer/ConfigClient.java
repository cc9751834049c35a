package io.gq.broker.peer;

import io.gq.core.NodeId;
import io.gq.core.service.ConfigService;
import io.gq.proto.v1.ApplyConfigRequest;
import io.gq.proto.v1.ConfigChange;
import io.gq.proto.v1.ConfigGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reads and changes the settings of one other broker. Thread-safe. */
public record ConfigClient(Supplier<String> clusterId, PeerClients clients) {

    /** Short enough that a hung broker still leaves time to report on the others. */
    private static final long TIMEOUT_MS = 4_000;

    public CompletableFuture<List<ConfigService.Setting>> apply(
            NodeId node, String principal, ConfigService.Change change) {
        ApplyConfigRequest request = ApplyConfigRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setNodeId(node.value())
                .setPrincipal(principal)
                .setChange(ConfigChange.newBuilder()
                        .putAllSet(change.set())
                        .addAllReset(change.reset())
                        .setValidateOnly(change.validateOnly()))
                .build();
        return clients.call(node, ConfigGrpc.getApplyMethod(), request, TIMEOUT_MS)
                .thenApply(all -> all.getSettingsList().stream()
                        .map(s -> new ConfigService.Setting(
                                s.getKey(), s.getValue(), s.getOrigin(), s.getStartupValue(), s.getNeedsRestart()))
                        .toList());
    }
}
