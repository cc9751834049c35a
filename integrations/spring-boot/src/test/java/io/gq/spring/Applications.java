package io.gq.spring;

import io.gq.testing.Ports;
import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What the tests' applications have in common. */
final class Applications {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    private Applications() {}

    static ApplicationContextRunner connectedTo(String bootstrap) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        GqAutoConfiguration.class,
                        JacksonAutoConfiguration.class,
                        PropertyPlaceholderAutoConfiguration.class))
                .withPropertyValues("gq.bootstrap=" + bootstrap);
    }

    static ApplicationContextRunner withoutBroker() {
        return connectedTo(unusedAddress());
    }

    static String unusedAddress() {
        return "127.0.0.1:" + Ports.free();
    }
}
