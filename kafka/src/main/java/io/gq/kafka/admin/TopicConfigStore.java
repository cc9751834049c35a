package io.gq.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.TopicName;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.kafka.api.ConfigStore;
import io.gq.kafka.api.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The settings of topics. */
record TopicConfigStore(TopicService topics) implements ConfigStore {
    @Override
    public CompletableFuture<List<Setting>> describe(RequestContext context, String topic) {
        return completedFuture(
                TopicSettings.describe(topics.describe(context.principal(), TopicSpec.named(TopicName.check(topic)))));
    }

    @Override
    public CompletableFuture<?> alter(
            RequestContext context, String topic, Map<String, String> set, List<String> unset, boolean validateOnly) {
        Map<String, String> values = TopicSettings.toGq(set);
        // MirrorMaker deletes every setting that its source has not set, including those of other Kafka versions.
        List<String> keys = Stream.concat(
                        unset.stream().flatMap(name -> TopicSettings.key(name).stream()),
                        TopicSettings.formerKeys(Stream.concat(set.keySet().stream(), unset.stream())))
                .toList();
        TopicSettings.checkTiering(
                topics.describe(context.principal(), TopicSpec.named(topic)).overrides(), values, keys);
        return validateOnly
                ? completedFuture(topics.previewAlter(context.principal(), topic, values, keys))
                : topics.alter(context.principal(), topic, values, keys);
    }
}
