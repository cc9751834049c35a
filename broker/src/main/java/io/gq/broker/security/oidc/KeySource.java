package io.gq.broker.security.oidc;

import io.gq.core.security.Issuer;

/** The settings of an issuer that determine its keys. Its other settings can change without a new fetch. */
record KeySource(String url, String keysUrl, String fixedKeys) {

    static KeySource of(Issuer issuer) {
        return new KeySource(issuer.url(), issuer.keysUrl(), issuer.keys());
    }

    boolean isFixed() {
        return !fixedKeys.isEmpty();
    }
}
