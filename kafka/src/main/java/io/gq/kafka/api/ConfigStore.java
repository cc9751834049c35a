package io.gq.kafka.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The settings of one type of resource, under Kafka's names, for DescribeConfigs, AlterConfigs and IncrementalAlterConfigs. */
public interface ConfigStore {
    /** Returns every setting of the resource. */
    CompletableFuture<List<Setting>> describe(RequestContext context, String resource);

    /**
     * Applies all changes or none.
     *
     * @param unset the settings that return to their defaults
     * @param validateOnly checks the change without applying it
     */
    CompletableFuture<?> alter(
            RequestContext context, String resource, Map<String, String> set, List<String> unset, boolean validateOnly);

    /** @param overridden whether the value was set on this resource instead of being the default */
    record Setting(String name, String value, boolean overridden) {}
}
