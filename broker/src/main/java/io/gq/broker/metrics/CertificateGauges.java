package io.gq.broker.metrics;

import io.gq.broker.tls.Certificates;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The state of each TLS listener's certificate. */
public final class CertificateGauges {

    private CertificateGauges() {}

    public static void register(BrokerMetrics metrics, Certificates certificates, InstantSource clock) {
        metrics.gauges(
                "gq_tls_certificate_expiry_seconds",
                "Seconds until the certificate that a listener uses, or the authority that signed it, expires",
                () -> byListener(certificates, status -> (double)
                        Duration.between(clock.instant(), status.expiry()).toSeconds()));
        metrics.gauges(
                "gq_tls_certificate_rejected",
                "1 if a listener's PEM files have changed but are unusable, so that it still uses the previous ones",
                () -> byListener(certificates, status -> status.rejected() ? 1 : 0));
    }

    private static List<BrokerMetrics.Labelled> byListener(
            Certificates certificates, ToDoubleFunction<Certificates.Status> value) {
        return certificates.status().stream()
                .map(status ->
                        new BrokerMetrics.Labelled(Map.of("listener", status.listener()), value.applyAsDouble(status)))
                .toList();
    }
}
