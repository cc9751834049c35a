package io.gq.broker.peer;

import io.gq.broker.peer.OwnClaims.Claim;
import io.gq.core.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

final class FakeClaims implements OwnClaims.Source {
    final Map<GroupId, Claim> claims = new HashMap<>();
    int reads;

    void put(GroupId group, long term, long endOffset) {
        claims.put(group, new Claim(term, endOffset));
    }

    @Override
    public Map<GroupId, Claim> all() {
        reads += claims.size();
        return Map.copyOf(claims);
    }

    @Override
    public Optional<Claim> find(GroupId group) {
        reads++;
        return Optional.ofNullable(claims.get(group));
    }
}
