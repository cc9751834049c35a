package io.gq.kafka.produce;

import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import org.apache.kafka.common.message.ProduceRequestData;

/** Registers Produce. */
public final class ProduceApis {
    private ProduceApis() {}

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        apis.add(
                ProduceRequestData.class,
                3,
                13,
                KafkaErrors::ofPartition,
                (context, request) -> context.connection()
                        .attachment(ProduceSession.class, () -> new ProduceSession(env))
                        .produce(context, request));
    }
}
