package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Origin;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The callers that a quota applies to, as in Kafka. A null component is not part of the entity; {@link #DEFAULT} stands for any name. */
public record QuotaEntity(
        @Nullable String user,
        @Nullable String clientId,
        @Nullable String ip) implements Comparable<QuotaEntity> {

    public static final String DEFAULT = "<default>";

    private static final int NAME_MAX = 255;
    private static final Comparator<String> NAMES = Comparator.nullsFirst(Comparator.naturalOrder());
    private static final Comparator<QuotaEntity> ORDER = Comparator.comparing(QuotaEntity::user, NAMES)
            .thenComparing(QuotaEntity::clientId, NAMES)
            .thenComparing(QuotaEntity::ip, NAMES);

    public QuotaEntity {
        if ((ip == null) == (user == null && clientId == null)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "A quota applies to a user, a client id, both, or an IP address alone.");
        }
        if (user != null) {
            SecurityNames.checkText("user", user, 1, NAME_MAX);
        }
        if (clientId != null) {
            SecurityNames.checkText("client id", clientId, 1, NAME_MAX);
        }
        if (ip != null && !ip.equals(DEFAULT)) {
            ip = Origin.canonicalAddress(ip);
        }
    }

    public static QuotaEntity ofUser(String user) {
        return new QuotaEntity(user, null, null);
    }

    @Override
    public int compareTo(QuotaEntity other) {
        return ORDER.compare(this, other);
    }
}
