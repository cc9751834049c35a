package io.gq.it.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test class that shares a cluster of three with all others of the same profile. Its tests take a {@link ClusterFixture} as a parameter.
 * When a test begins, all brokers are ready and there is no topic. Groups remain, so their names must be unique.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedClusterExtension.class)
public @interface SharedCluster {
    Profile value() default Profile.EMBEDDED;
}
