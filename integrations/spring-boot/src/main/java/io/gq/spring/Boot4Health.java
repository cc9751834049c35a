package io.gq.spring;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the health indicator for Spring Boot 4. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(
        name = {
            "org.springframework.boot.health.contributor.HealthIndicator",
            "org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator"
        })
final class Boot4Health {

    @Bean
    @ConditionalOnEnabledHealthIndicator("gq")
    @ConditionalOnMissingBean(name = "gqHealthIndicator", value = InMemoryJobs.class)
    HealthIndicator gqHealthIndicator(HealthCheck check) {
        return () -> {
            HealthCheck.Report report = check.run();
            return Health.status(report.status()).withDetails(report.details()).build();
        };
    }
}
