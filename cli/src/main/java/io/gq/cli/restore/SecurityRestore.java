package io.gq.cli.restore;

import io.gq.client.GqException;
import io.gq.client.admin.Security;
import io.gq.client.load.BackupSecurity;
import io.gq.core.ErrorCode;
import io.gq.core.security.SecurityMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Restores users, tokens, ACLs, quotas and tenants. */
record SecurityRestore(Security security, BackupSecurity saved) {

    /** Fails unless the caller may restore them, and returns notices. */
    List<String> check() {
        if (saved.parts().isEmpty()) {
            return List.of();
        }
        try {
            security.restore(ByteBuffer.allocate(0));
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            throw RestorePlanner.failure(
                    e.code(),
                    "The backup's users and ACLs cannot be restored. " + e.getMessage(),
                    "log in as a superuser (gq-admin create-user --superuser creates the first), or use --no-security");
        }
        List<String> notices = new ArrayList<>();
        Set<String> existing =
                security.users().stream().map(user -> user.user().name()).collect(Collectors.toSet());
        List<String> kept = saved.users().stream().filter(existing::contains).toList();
        if (!kept.isEmpty()) {
            notices.add("These users exist, and keep their passwords, tokens and roles: " + RestorePlanner.names(kept)
                    + ". The backup's ACLs apply to them.");
        }
        if (saved.enforced() && security.status().mode() != SecurityMode.ENFORCED) {
            notices.add(
                    "The backed-up cluster enforced its ACLs, but this one does not, so anyone can read the restored"
                            + " topics. Change that with gq-admin set-security-mode enforced.");
        }
        return notices;
    }

    void restore() {
        saved.parts().forEach(security::restore);
    }
}
