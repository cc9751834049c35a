package io.gq.kafka.group;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.GroupSettings;
import io.gq.core.service.KafkaGroupService;
import io.gq.kafka.api.ConfigStore;
import io.gq.kafka.api.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The config resources of type GROUP. */
record GroupConfigs(KafkaGroupService groups) implements ConfigStore {

    @Override
    public CompletableFuture<List<Setting>> describe(RequestContext context, String group) {
        GroupSettings settings = groups.settings(context.principal(), group);
        return completedFuture(settings.all().entrySet().stream()
                .map(entry -> new Setting(
                        entry.getKey(), entry.getValue(), settings.overrides().containsKey(entry.getKey())))
                .toList());
    }

    @Override
    public CompletableFuture<?> alter(
            RequestContext context, String group, Map<String, String> set, List<String> unset, boolean validateOnly) {
        return groups.alterSettings(context.principal(), group, set, unset, validateOnly);
    }
}
