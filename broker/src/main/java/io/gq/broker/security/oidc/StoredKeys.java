package io.gq.broker.security.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gq.core.BrokerException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encodes the fetched keys of all issuers, so that a broker can restart while their providers are down. */
final class StoredKeys {

    private static final Logger LOG = LoggerFactory.getLogger(StoredKeys.class);
    private static final JsonMapper JSON = new JsonMapper();

    private StoredKeys() {}

    static String encode(Map<KeySource, KeyRing.Fetched> all) {
        ObjectNode file = JSON.createObjectNode();
        all.forEach((source, fetched) -> file.withArray("issuers")
                .addObject()
                .put("url", source.url())
                .put("keys_url", source.keysUrl())
                .put("fetched_ms", fetched.timeMs())
                .put("keys", fetched.keys().toJson()));
        return file.toString();
    }

    /** A corrupt text counts as empty, because the keys can be fetched again. */
    static Map<KeySource, KeyRing.Fetched> decode(String text) {
        Map<KeySource, KeyRing.Fetched> all = new HashMap<>();
        try {
            for (JsonNode entry : text.isEmpty()
                    ? JSON.createArrayNode()
                    : JSON.readTree(text).path("issuers")) {
                all.put(
                        new KeySource(
                                entry.path("url").asText(),
                                entry.path("keys_url").asText(),
                                ""),
                        new KeyRing.Fetched(
                                SigningKeys.published(entry.path("keys").asText()),
                                entry.path("fetched_ms").asLong()));
            }
        } catch (IOException | BrokerException e) {
            LOG.warn("ignoring corrupt stored signing keys cause={}", e.toString());
        }
        return all;
    }
}
