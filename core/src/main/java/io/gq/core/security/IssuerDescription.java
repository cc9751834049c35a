package io.gq.core.security;

import java.util.List;

/**
 * An issuer, and its signing keys on the responding broker.
 *
 * @param keyIds of the keys that the broker accepts; a key without an id is listed by its thumbprint
 * @param fetchedMs when the keys were last fetched, in milliseconds since 1970; 0 if never, or if they are fixed
 * @param problem why the latest attempt to fetch them failed, or empty
 */
public record IssuerDescription(Issuer issuer, List<String> keyIds, long fetchedMs, String problem) {

    public IssuerDescription {
        keyIds = List.copyOf(keyIds);
    }
}
