package io.gq.broker.security;

import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.controller.image.SecurityWire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Issuer;
import io.gq.proto.v1.SecurityRecord;
import java.nio.ByteBuffer;
import java.util.List;

/** A part of a backup's security state, as a client sends it. */
record RestoredEntries(SecurityRecord record) {

    /** Keeps the command well below the size limit of a Raft entry. */
    private static final int BYTES_MAX = 256 << 10;

    static RestoredEntries decode(ByteBuffer entries) {
        if (entries.remaining() > BYTES_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "entries: " + entries.remaining() + " bytes (expected: <= " + BYTES_MAX + ")");
        }
        try {
            return new RestoredEntries(SecurityRecord.parseFrom(entries));
        } catch (InvalidProtocolBufferException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "The entries are not an encoded SecurityRecord.");
        }
    }

    /** Also validates the names, so that only legal ones enter the audit log. */
    List<String> users() {
        return record.getUsersList().stream()
                .map(user -> SecurityWire.user(user.getUser()).name())
                .toList();
    }

    String summary() {
        return "users " + users() + ", " + record.getTokensCount() + " tokens, " + record.getAclsCount() + " ACLs, "
                + record.getQuotasCount() + " quotas, " + record.getTenantsCount() + " tenants, issuers "
                + record.getIssuersList().stream()
                        .map(issuer -> Issuer.checkAlias(issuer.getAlias()))
                        .toList();
    }
}
