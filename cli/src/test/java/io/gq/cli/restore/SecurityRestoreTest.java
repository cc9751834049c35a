package io.gq.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.admin.BrokerSettings;
import io.gq.core.security.Issuer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SecurityRestoreTest {

    @Test
    void shouldNameTheUsersThatHaveABrokersName() {
        List<BrokerSettings> brokers = List.of(new BrokerSettings(
                1,
                List.of(
                        new BrokerSettings.Setting("cluster_name", "ann", "default", "", true),
                        new BrokerSettings.Setting("peer_identities", "one, two", "broker.yaml:3", "", false)),
                Optional.empty()));

        SecurityRestore.checkNoBrokerNames(List.of("ann"), brokers);
        assertThatThrownBy(() -> SecurityRestore.checkNoBrokerNames(List.of("ann", "two"), brokers))
                .hasMessageEndingWith("peer_identities: two.");
    }

    @Test
    void shouldNotGiveTheGrantsOfOneProviderToAnother() {
        List<Issuer> saved = List.of(Issuer.of("corp", "https://a.example.com", "gq"));

        assertThat(SecurityRestore.issuerNotices(saved, saved)).isEmpty();
        for (Issuer other : List.of(
                Issuer.of("corp", "https://b.example.com", "gq"),
                Issuer.of("renamed", "https://a.example.com", "gq"))) {
            assertThatThrownBy(() -> SecurityRestore.issuerNotices(saved, List.of(other)))
                    .hasMessageContaining(other.alias() + " for " + other.url());
        }
    }
}
