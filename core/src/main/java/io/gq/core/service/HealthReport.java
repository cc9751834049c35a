package io.gq.core.service;

import java.util.List;

/**
 * The result of a health check, as sentences for an operator.
 *
 * @param reasons why the check fails; empty if it passes
 * @param degraded problems that need attention but do not fail the check
 */
public record HealthReport(List<String> reasons, List<String> degraded) {

    public HealthReport {
        reasons = List.copyOf(reasons);
        degraded = List.copyOf(degraded);
    }

    public static HealthReport of(List<String> reasons) {
        return new HealthReport(reasons, List.of());
    }

    public boolean passes() {
        return reasons.isEmpty();
    }
}
