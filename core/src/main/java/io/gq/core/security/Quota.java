package io.gq.core.security;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** @param limits positive values by key, such as {@code producer_byte_rate} */
public record Quota(QuotaEntity entity, Map<String, Double> limits) {

    public Quota {
        limits = Collections.unmodifiableSortedMap(new TreeMap<>(limits));
        limits.forEach((key, value) -> {
            SecurityNames.checkText("quota key", key, 1, 64);
            if (!Double.isFinite(value) || value <= 0) {
                throw SecurityNames.invalid(key, value.toString(), "> 0");
            }
        });
    }
}
