import java.nio.charset.StandardCharsets;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Counts words on Flink's mini cluster. It has one exactly-once sink for each way of naming transactions, because the two use different
 * APIs to find the transactions that a crash left open.
 *
 * <p>Arguments: the bootstrap servers, followed by Flink settings as KEY=VALUE.
 */
public final class FlinkCounts {
    public static void main(String[] args) throws Exception {
        String bootstrap = args[0];
        Configuration config = new Configuration();
        for (int i = 1; i < args.length; i++) {
            String[] setting = args[i].split("=", 2);
            config.setString(setting[0], setting[1]);
        }
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(1, config);
        KafkaSource<String> words = KafkaSource.<String>builder()
                .setBootstrapServers(bootstrap)
                .setTopics("flink-words")
                .setGroupId("flink")
                .setStartingOffsets(OffsetsInitializer.earliest())
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        DataStream<Tuple2<String, Long>> counts = flink.fromSource(words, WatermarkStrategy.noWatermarks(), "words")
                .map(word -> Tuple2.of(word, 1L), Types.<Tuple2<String, Long>>TUPLE(Types.STRING, Types.LONG))
                .keyBy(count -> count.f0, Types.STRING)
                .sum(1);
        counts.sinkTo(sink(bootstrap, "flink-incrementing", TransactionNamingStrategy.INCREMENTING));
        counts.sinkTo(sink(bootstrap, "flink-pooling", TransactionNamingStrategy.POOLING));
        flink.execute("counts");
    }

    private static KafkaSink<Tuple2<String, Long>> sink(
            String bootstrap, String topic, TransactionNamingStrategy names) {
        return KafkaSink.<Tuple2<String, Long>>builder()
                .setBootstrapServers(bootstrap)
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(topic)
                .setTransactionNamingStrategy(names)
                .setRecordSerializer(KafkaRecordSerializationSchema.<Tuple2<String, Long>>builder()
                        .setTopic(topic)
                        .setKeySerializationSchema(new Field(0))
                        .setValueSerializationSchema(new Field(1))
                        .build())
                .build();
    }

    /** Not a lambda, because Flink reads the type argument by reflection. */
    private record Field(int index) implements SerializationSchema<Tuple2<String, Long>> {
        @Override
        public byte[] serialize(Tuple2<String, Long> count) {
            return count.getField(index).toString().getBytes(StandardCharsets.UTF_8);
        }
    }
}
