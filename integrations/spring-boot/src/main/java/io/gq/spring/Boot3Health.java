package io.gq.spring;

import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the health indicator for Spring Boot 3.5. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(
        name = {
            "org.springframework.boot.actuate.health.HealthIndicator",
            "org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator"
        })
final class Boot3Health {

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
