package io.gq.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.RawKafkaClient;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's encoder throws if a response sets a field that its version lacks, so every advertised version has to be tried. */
@ExtendWith(KafkaTestBroker.class)
class ApiVersionsRoundTripTest {
    @TestFactory
    Stream<DynamicTest> shouldServeEveryAdvertisedVersion() {
        Map<ApiKeys, ApiSample> samples = new EnumMap<>(ApiKeys.class);
        RecordSamples.addTo(samples);
        AdminSamples.addTo(samples);
        ClusterSamples.addTo(samples);
        GroupSamples.addTo(samples);
        TransactionSamples.addTo(samples);
        ShareSamples.addTo(samples);
        SecuritySamples.addTo(samples);

        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            var advertised = client.call(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                    .apiKeys();
            assertThat(advertised.stream().map(api -> ApiKeys.forId(api.apiKey())))
                    .containsExactlyInAnyOrderElementsOf(samples.keySet());
            return advertised.stream().flatMap(api -> {
                ApiKeys key = ApiKeys.forId(api.apiKey());
                // Produce lists versions 0 to 2 only for librdkafka's feature detection.
                return IntStream.rangeClosed(key == ApiKeys.PRODUCE ? 3 : api.minVersion(), api.maxVersion())
                        .mapToObj(version -> DynamicTest.dynamicTest(
                                key.name + " v" + version, () -> run(key, version, samples.get(key))));
            });
        }
    }

    private static void run(ApiKeys key, int version, ApiSample sample) throws Exception {
        try (RawKafkaClient client = new RawKafkaClient(KafkaTestBroker.address())) {
            sample.run(client, version);
            assertThat(client.hasReceived(key, version))
                    .as("the sample used this API and version")
                    .isTrue();
        }
    }
}
