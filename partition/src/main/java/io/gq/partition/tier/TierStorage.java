package io.gq.partition.tier;

import io.gq.core.objects.ObjectStore;

/**
 * What the tiered partitions of a broker share.
 *
 * @param store the cluster's part of the object store
 */
public record TierStorage(ObjectStore store, ExtentCache cache, TierMetrics metrics) {}
