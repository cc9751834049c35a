package io.gq.core.service;

import java.util.List;
import java.util.function.Supplier;

/** How the node is, for those who run it. Safe for use by many threads; must not wait. */
public interface HealthView {

    /** Whether the broker can serve clients. */
    HealthReport readiness();

    /** What is so broken that only a restart helps; empty where the process is alive. */
    default List<String> notLiveReasons() {
        return List.of();
    }

    static HealthView of(Supplier<HealthReport> readiness, Supplier<List<String>> notLive) {
        return new HealthView() {
            @Override
            public HealthReport readiness() {
                return readiness.get();
            }

            @Override
            public List<String> notLiveReasons() {
                return notLive.get();
            }
        };
    }
}
