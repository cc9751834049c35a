package io.gq.cli.restore;

import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.BrokerSettings;
import io.gq.client.admin.Security;
import io.gq.client.load.BackupSecurity;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerDescription;
import io.gq.core.security.SecurityMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Restores users, tokens, ACLs, quotas, tenants and issuers. */
record SecurityRestore(Security security, Admin admin, BackupSecurity saved) {

    /** Returns the cluster's ACLs, or empty if the caller may not list them. */
    Optional<List<Acl>> presentAcls() {
        try {
            return Optional.of(security.acls(AclFilter.ANY));
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNAUTHORIZED && e.code() != ErrorCode.UNAUTHENTICATED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Fails unless the caller may restore them, and returns notices.
     *
     * @param sameCluster whether the backup is of this cluster
     */
    List<String> check(List<Acl> present, boolean sameCluster) {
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
        checkNoBrokerNames(saved.users(), admin.describeConfig(List.of()));
        List<String> notices = new ArrayList<>();
        Set<String> existing =
                security.users().stream().map(user -> user.user().name()).collect(Collectors.toSet());
        List<String> kept = saved.users().stream().filter(existing::contains).toList();
        if (!kept.isEmpty()) {
            notices.add("These users exist, and keep their passwords, tokens and roles: " + RestorePlanner.names(kept)
                    + ". The backup's ACLs apply to them.");
        }
        if (sameCluster || !present.isEmpty()) {
            Set<Acl> inForce = Set.copyOf(present);
            Stream<String> acls = saved.decodeAcls().stream()
                    .filter(acl -> !inForce.contains(acl))
                    .map(Acl::toString);
            Stream<String> users = saved.users().stream()
                    .filter(user -> !existing.contains(user))
                    .map(user -> "user " + user);
            List<String> added = Stream.concat(acls, users).toList();
            if (!added.isEmpty()) {
                notices.add("The restore adds these ACLs and users, which may have been removed on purpose: "
                        + RestorePlanner.names(added) + ". Use --no-security to leave them out.");
            }
        }
        List<Issuer> issuers = saved.decodeIssuers();
        if (!issuers.isEmpty()) {
            notices.addAll(issuerNotices(
                    issuers,
                    security.issuers().list().stream()
                            .map(IssuerDescription::issuer)
                            .toList()));
        }
        if (saved.enforced() && security.status().mode() != SecurityMode.ENFORCED) {
            notices.add(
                    "The backed-up cluster enforced its ACLs, but this one does not, so anyone can read the restored"
                            + " topics. Change that with gq-admin set-security-mode enforced.");
        }
        return notices;
    }

    /** Fails if the backup's ACLs would apply to the users of another provider, or to no provider's. */
    static List<String> issuerNotices(List<Issuer> saved, List<Issuer> present) {
        List<String> notices = new ArrayList<>();
        for (Issuer issuer : saved) {
            for (Issuer other : present) {
                if (other.alias().equals(issuer.alias()) != other.url().equals(issuer.url())) {
                    throw RestorePlanner.failure(
                            ErrorCode.SECURITY_CHANGE_REJECTED,
                            "The backup has the issuer " + issuer.alias() + " for " + issuer.url()
                                    + ", but the cluster has " + other.alias() + " for " + other.url() + ".",
                            "change or delete the cluster's issuer, or use --no-security");
                }
            }
            if (present.stream().noneMatch(other -> other.alias().equals(issuer.alias()))) {
                notices.add("The restore adds the issuer " + issuer.alias() + ", so the users of " + issuer.url()
                        + " can log in.");
            } else if (!present.contains(issuer)) {
                notices.add(
                        "The issuer " + issuer.alias() + " keeps its settings, which differ from those in the backup.");
            }
        }
        return notices;
    }

    /** Brokers reject such users, but only after the topics have been loaded. */
    static void checkNoBrokerNames(List<String> users, List<BrokerSettings> brokers) {
        Set<String> names = brokers.stream()
                .flatMap(broker -> broker.settings().stream())
                .filter(setting -> setting.key().equals("peer_identities"))
                .flatMap(setting -> Stream.of(setting.value().split(",", -1)))
                .map(String::strip)
                .collect(Collectors.toSet());
        List<String> conflicts = users.stream().filter(names::contains).toList();
        if (!conflicts.isEmpty()) {
            throw RestorePlanner.failure(
                    ErrorCode.INVALID_REQUEST,
                    "These users of the backup have the name of a broker in peer_identities: "
                            + RestorePlanner.names(conflicts) + ".",
                    "give those brokers other certificate names, or use --no-security");
        }
    }

    void restore() {
        saved.parts().forEach(security::restore);
    }
}
