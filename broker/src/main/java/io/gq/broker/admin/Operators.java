package io.gq.broker.admin;

import io.gq.broker.tiering.StoreAdopter;

/** What operators may do beyond changing topics. */
public record Operators(
        ReplicaAdmin replicas,
        PartitionRecovery recovery,
        PartitionVerification verification,
        UpgradeFinalization upgrade,
        StoreAdopter store) {}
