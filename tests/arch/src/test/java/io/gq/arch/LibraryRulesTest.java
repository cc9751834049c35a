package io.gq.arch;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each foreign library has one place that knows it. */
@Tag("slow")
class LibraryRulesTest {

    @Test
    void shouldKnowRatisOnlyInRaft() {
        onlyIn("org.apache.ratis..", "io.gq.raft..", Code.RATIS_PACKAGE + "..");
    }

    @Test
    void shouldKnowVertxOnlyInTheHttpListener() {
        onlyIn("io.vertx..", "io.gq.console");
    }

    @Test
    void shouldKnowTheAwsSdkOnlyInTheObjectStore() {
        onlyIn("software.amazon..", "io.gq.objects");
        onlyIn("org.apache.hc..", "io.gq.objects");
    }

    @Test
    void shouldKnowRocksDbOnlyInStore() {
        onlyIn("org.rocksdb..", "io.gq.store..");
    }

    @Test
    void shouldKnowMicrometerOnlyInBrokerMetrics() {
        onlyIn("io.micrometer..", "io.gq.broker.metrics..");
    }

    @Test
    void shouldUseKafkaOnlyInItsListenerAndTheComparison() {
        onlyIn("org.apache.kafka..", "io.gq.kafka..", "io.gq.bench.compare..");
    }

    @Test
    void shouldKnowOtherBrokersOnlyInTheComparisonAndTheAmqpListener() {
        onlyIn("io.nats..", "io.gq.bench.compare..");
        onlyIn("com.rabbitmq..", "io.gq.amqp..", "io.gq.bench.compare..");
    }

    @Test
    void shouldKnowNettyOnlyInNetworkModules() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.gq.raft..",
                        "io.gq.kafka..",
                        "io.gq.amqp..",
                        "io.gq.broker",
                        "io.gq.broker.grpc",
                        "io.gq.broker.peer")
                .and()
                .doNotHaveFullyQualifiedName("io.gq.broker.node.TcpNetwork")
                .and()
                .doNotHaveFullyQualifiedName("io.gq.broker.node.PooledReadBuffers")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(Code.MAIN);
    }

    @Test
    void shouldKnowNoGuava() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.google.common..")
                .check(Code.MAIN);
    }

    @Test
    void shouldUseGrpcStubsOnlyAtTheDoors() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.gq.broker.grpc..", "io.gq.broker.peer..", "io.gq.client.internal..")
                .and()
                .haveNameNotMatching("io\\.gq\\.broker\\.\\w+\\.\\w+Endpoint")
                .should()
                .dependOnClassesThat(resideInAPackage("io.gq.proto..").and(nameMatching(".*Grpc\\$.*")))
                .because("stubs belong in broker.grpc, broker.peer, the broker's endpoints and client.internal")
                .check(Code.MAIN);
    }

    @Test
    void shouldUseGrpcMethodsOnlyInTheBrokerAndTheSdk() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.gq.broker..", "io.gq.client..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.gq.proto..").and(nameMatching(".*Grpc")))
                .check(Code.MAIN);
    }

    @Test
    void shouldUsePicocliOnlyInCommands() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.gq.cli..", "io.gq.bench..")
                .and(com.tngtech.archunit.base.DescribedPredicate.not(
                        Code.oneOf(Set.of("io.gq.broker.Main", "io.gq.broker.DevCommand", "io.gq.broker.VerifyMain"))))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("picocli..")
                .check(Code.MAIN);
    }

    private static void onlyIn(String library, String... homes) {
        noClasses()
                .that()
                .resideOutsideOfPackages(homes)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .because(library + " is known in " + String.join(" and ", homes) + " only")
                .check(Code.MAIN);
    }
}
