package io.gq.client.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.client.internal.IssuerCodec;
import io.gq.client.internal.SecurityCodec;
import io.gq.core.security.Acl;
import io.gq.core.security.Issuer;
import io.gq.core.security.SecurityMode;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.SecurityRecord;
import io.gq.proto.v1.TokenRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The users, tokens, ACLs, quotas, tenants and issuers in a backup.
 *
 * @param enforced whether the backed-up cluster enforced its ACLs
 * @param parts to be passed to {@link io.gq.client.admin.Security#restore} in this order; empty if there is nothing to restore
 */
public record BackupSecurity(boolean enforced, List<String> users, int acls, List<ByteBuffer> parts) {

    /** Nothing to restore. */
    public static final BackupSecurity NONE = new BackupSecurity(false, List.of(), 0, List.of());

    private static final int PART_BYTES = 64 << 10;

    public BackupSecurity {
        users = List.copyOf(users);
        parts = List.copyOf(parts);
    }

    /**
     * Decodes the ACLs.
     *
     * @throws IllegalArgumentException if a part is malformed
     */
    public List<Acl> decodeAcls() {
        return SecurityCodec.acls(
                AclList.newBuilder().addAllAcls(decode().getAclsList()).build());
    }

    /**
     * Decodes the identity providers.
     *
     * @throws IllegalArgumentException if a part is malformed
     */
    public List<Issuer> decodeIssuers() {
        return decode().getIssuersList().stream().map(IssuerCodec::decode).toList();
    }

    private SecurityRecord decode() {
        SecurityRecord.Builder all = SecurityRecord.newBuilder();
        for (ByteBuffer part : parts) {
            try {
                all.mergeFrom(SecurityRecord.parseFrom(part.duplicate()));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException("The security state is malformed.", e);
            }
        }
        return all.build();
    }

    /** Tenants precede their administrators, and a user's tokens are in the same part as the user. */
    static BackupSecurity of(SecurityRecord saved) {
        Map<String, List<TokenRecord>> tokens = saved.getTokensList().stream()
                .collect(Collectors.groupingBy(token -> token.getToken().getOwner()));
        List<SecurityRecord.Builder> entries = new ArrayList<>();
        saved.getTenantsList().forEach(tenant -> entries.add(entry().addTenants(tenant)));
        // Denials must be in place before the users they restrict can log in.
        saved.getAclsList().forEach(acl -> entries.add(entry().addAcls(acl)));
        saved.getQuotasList().forEach(quota -> entries.add(entry().addQuotas(quota)));
        saved.getIssuersList().forEach(issuer -> entries.add(entry().addIssuers(issuer)));
        saved.getUsersList()
                .forEach(user -> entries.add(entry().addUsers(user)
                        .addAllTokens(tokens.getOrDefault(user.getUser().getName(), List.of()))));
        return new BackupSecurity(
                saved.getMode().equals(SecurityMode.ENFORCED.label()),
                saved.getUsersList().stream()
                        .map(user -> user.getUser().getName())
                        .toList(),
                saved.getAclsCount(),
                pack(entries));
    }

    private static SecurityRecord.Builder entry() {
        return SecurityRecord.newBuilder();
    }

    /** Encoded messages that are concatenated decode as one with the entries of all. */
    private static List<ByteBuffer> pack(List<SecurityRecord.Builder> entries) {
        List<ByteBuffer> parts = new ArrayList<>();
        ByteString part = ByteString.EMPTY;
        for (SecurityRecord.Builder entry : entries) {
            ByteString bytes = entry.build().toByteString();
            if (!part.isEmpty() && part.size() + bytes.size() > PART_BYTES) {
                parts.add(part.asReadOnlyByteBuffer());
                part = ByteString.EMPTY;
            }
            part = part.concat(bytes);
        }
        if (!part.isEmpty()) {
            parts.add(part.asReadOnlyByteBuffer());
        }
        return parts;
    }
}
