package io.gq.broker.peer;

import io.gq.core.GroupId;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.proto.v1.LedGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Encodes the groups that a broker leads as the difference from an earlier heartbeat, so that idle groups are never mentioned. */
final class LeadershipChanges {
    /**
     * @param terms of the groups that a broker leads
     * @param ends the end offsets of those that are partitions
     */
    record Led(Map<GroupId, Long> terms, Map<GroupId, Long> ends) {
        static final Led NONE = new Led(Map.of(), Map.of());
    }

    private LeadershipChanges() {}

    static void encode(Led before, Led now, HeartbeatRequest.Builder beat) {
        now.terms().forEach((group, term) -> {
            Long end = now.ends().get(group);
            if (!term.equals(before.terms().get(group))
                    || !Objects.equals(end, before.ends().get(group))) {
                beat.addLed(LedGroup.newBuilder()
                        .setGroupId(group.toString())
                        .setTerm(term)
                        .setEndOffset(end == null ? 0 : end));
            }
        });
        before.terms().keySet().stream()
                .filter(group -> !now.terms().containsKey(group))
                .forEach(group -> beat.addNoLongerLed(group.toString()));
    }

    /** Returns all terms, and the end offsets that changed. The terms are the same object as {@code before} if none changed. */
    static Led decode(Map<GroupId, Long> before, HeartbeatRequest beat) {
        Map<GroupId, Long> changedTerms = new HashMap<>();
        Map<GroupId, Long> ends = new HashMap<>();
        for (LedGroup led : beat.getLedList()) {
            GroupId group = GroupId.parse(led.getGroupId());
            ends.put(group, led.getEndOffset());
            if (!Objects.equals(before.get(group), led.getTerm())) {
                changedTerms.put(group, led.getTerm());
            }
        }
        if (changedTerms.isEmpty() && beat.getNoLongerLedCount() == 0) {
            return new Led(before, ends);
        }
        Map<GroupId, Long> terms = new HashMap<>(before);
        terms.putAll(changedTerms);
        beat.getNoLongerLedList().forEach(group -> terms.remove(GroupId.parse(group)));
        return new Led(terms, ends);
    }
}
