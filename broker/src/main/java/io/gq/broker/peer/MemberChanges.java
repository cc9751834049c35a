package io.gq.broker.peer;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks the leader of a group, on whatever node, to change who is in it. The answers may be a BrokerException; each may be repeated. */
public interface MemberChanges {

    /** @return the position to open the empty replica with; its index is -1 below feature level 3 */
    CompletableFuture<LogPosition> dismiss(NodeId leader, GroupId group, NodeId node, Duration timeout);

    CompletableFuture<Void> admit(NodeId leader, GroupId group, PeerId member, Duration timeout);
}
