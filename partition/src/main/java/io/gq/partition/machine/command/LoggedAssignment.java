package io.gq.partition.machine.command;

import io.gq.core.NodeId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;

/**
 * The brokers that may be members of a partition's Raft group, as recorded in the partition's own log. Every leader has applied it,
 * however old its cluster metadata is.
 *
 * @param epoch the controller's assignment epoch
 */
public record LoggedAssignment(long epoch, List<NodeId> members) {

    /** The state of a partition that has never moved. */
    public static final LoggedAssignment NONE = new LoggedAssignment(0, List.of());

    public LoggedAssignment {
        members = members.stream().sorted().toList();
    }

    public void encode(Encoder out) {
        out.i64(epoch).list(members, (node, to) -> to.i32(node.value()));
    }

    public static LoggedAssignment decode(Decoder in) {
        return new LoggedAssignment(in.i64(), in.list(from -> new NodeId(from.i32())));
    }
}
