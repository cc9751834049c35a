package io.gq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "host",
                "host:",
                ":9092",
                "::1:9092",
                "[::1]",
                "host:-1",
                "host:65536",
                "ho st:1",
                "host:x",
                "gq_1:1",
                "gq.1:1"
            })
    void shouldRefuseAddressesOfAnotherForm(String text) {
        assertThatThrownBy(() -> HostPort.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected: " + HostPort.EXPECTED);
    }

    @Test
    void shouldTellLoopbackAndWildcardFromOtherAddresses() {
        assertThat(HostPort.parse("127.0.0.1:1").loopback()).isTrue();
        assertThat(HostPort.parse("[::1]:1").loopback()).isTrue();
        assertThat(HostPort.parse("192.0.2.1:1").loopback()).isFalse();
        assertThat(HostPort.parse("0.0.0.0:1").wildcard()).isTrue();
        assertThat(HostPort.parse("[::]:1").wildcard()).isTrue();
        assertThat(HostPort.parse("0.0.0.0:1").loopback()).isFalse();
        assertThat(HostPort.parse("127.0.0.1:1").wildcard()).isFalse();
    }
}
