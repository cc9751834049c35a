package io.gq.controller.image;

import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.User;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A user with its password verifiers. */
public record Account(User user, Map<ScramMechanism, ScramCredential> credentials) {

    public Account {
        credentials = Collections.unmodifiableSortedMap(new TreeMap<>(credentials));
    }

    public static Account of(User user, List<ScramCredential> credentials) {
        return new Account(user, Map.of()).with(credentials, List.of());
    }

    public Account with(List<ScramCredential> set, List<ScramMechanism> delete) {
        Map<ScramMechanism, ScramCredential> next = new HashMap<>(credentials);
        delete.forEach(next::remove);
        set.forEach(credential -> next.put(credential.mechanism(), credential));
        return new Account(user, next);
    }

    /** Tokens do not count, because they expire and cannot create credentials. */
    public boolean isUsableSuperuser() {
        return user.superuser() && !user.disabled() && (user.certificateLogin() || !credentials.isEmpty());
    }
}
