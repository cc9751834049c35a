package io.gq.cli.jobs;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import java.time.Duration;

/** Looks up what the cluster's feature level allows. */
final class ClusterFeatures {

    private ClusterFeatures() {}

    /** Assumes the feature if the caller may not describe the cluster. */
    static boolean has(GqClient client, Duration limit, Feature feature) {
        try {
            return client.admin().within(limit).describeCluster().featureLevel() >= feature.level();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            return true;
        }
    }
}
