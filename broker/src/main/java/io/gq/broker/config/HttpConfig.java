package io.gq.broker.config;

import java.util.List;

/**
 * The HTTP listener.
 *
 * @param metricsEnabled whether metrics are counted and served
 * @param metricsPath where they are served
 */
public record HttpConfig(
        boolean enabled, boolean metricsEnabled, String metricsPath, Api api, List<String> allowedHosts) {

    /** What the REST API and the console allow. AUTO is WRITE on loopback unless that bypasses mutual TLS, and otherwise OFF. */
    public enum Api {
        AUTO,
        OFF,
        READ,
        WRITE
    }

    public HttpConfig {
        allowedHosts = List.copyOf(allowedHosts);
        new Checks("http.")
                .that(
                        allowedHosts.stream().allMatch(host -> host.matches("[A-Za-z0-9._-]+")),
                        "allowed_hosts",
                        allowedHosts,
                        "host names without a scheme, port or wildcard")
                .that(
                        metricsPath.matches("/[A-Za-z0-9._/-]+") && !metricsPath.startsWith("/health"),
                        "metrics_path",
                        metricsPath,
                        "a path such as /metrics, not below /health")
                .done();
    }
}
