package io.gq.kafka;

import io.gq.kafka.admin.ConfigApis;
import io.gq.kafka.admin.ConfigResourcesApi;
import io.gq.kafka.admin.ElectionApi;
import io.gq.kafka.admin.QuorumApi;
import io.gq.kafka.admin.ReassignmentApis;
import io.gq.kafka.admin.StorageApis;
import io.gq.kafka.admin.TopicApis;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.fetch.FetchApi;
import io.gq.kafka.fetch.OffsetLookupApis;
import io.gq.kafka.group.GroupApis;
import io.gq.kafka.metadata.ClusterApis;
import io.gq.kafka.metadata.MetadataApis;
import io.gq.kafka.produce.ProduceApis;
import io.gq.kafka.security.AclApis;
import io.gq.kafka.security.Login;
import io.gq.kafka.security.QuotaApis;
import io.gq.kafka.security.ScramApis;
import io.gq.kafka.share.ShareApis;
import io.gq.kafka.transaction.TransactionApis;

/** Lists every API that the listener serves. */
final class KafkaApis {
    private KafkaApis() {}

    static ApiRegistry create(KafkaEnvironment env) {
        ApiRegistry apis = new ApiRegistry();
        Login.register(apis);
        AclApis.register(apis, env.security().admin());
        ScramApis.register(apis, env.security().admin(), env.workers());
        QuotaApis.register(apis, env.security().admin(), env.workers());
        ClusterApis.register(apis, env);
        MetadataApis.register(apis, env);
        ProduceApis.register(apis, env);
        FetchApi.register(apis, env);
        OffsetLookupApis.register(apis, env);
        TopicApis.register(apis, env);
        ConfigApis.register(apis, env);
        ConfigResourcesApi.register(apis, env);
        StorageApis.register(apis, env);
        GroupApis.register(apis, env);
        TransactionApis.register(apis, env);
        ShareApis.register(apis, env);
        ReassignmentApis.register(apis, env);
        ElectionApi.register(apis, env);
        QuorumApi.register(apis, env);
        MetadataCheck metadata =
                new MetadataCheck(() -> env.services().cluster().confirmMetadata(), env.workers());
        ApiRegistry dryRuns = dryRuns(env.forDryRuns());
        dryRuns.wrap((key, handler) -> metadata.confirmed(handler));
        apis.wrap(new ValidateOnly(dryRuns)::divert);
        apis.wrap(metadata::guard);
        return apis;
    }

    private static ApiRegistry dryRuns(KafkaEnvironment env) {
        ApiRegistry apis = new ApiRegistry();
        QuotaApis.register(apis, env.security().admin(), env.workers());
        ClusterApis.register(apis, env);
        TopicApis.register(apis, env);
        ConfigApis.register(apis, env);
        GroupApis.register(apis, env); // for the settings of groups
        return apis;
    }
}
