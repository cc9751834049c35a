package io.gq.it.cluster;

import java.util.Comparator;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/** Runs the classes with clusters of their own first, and then those of each shared cluster together. No cluster then runs beside a shared one. */
public final class ClusterOrder implements ClassOrderer {

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(Comparator.comparing(ClusterOrder::sharedProfile)
                        .thenComparing(test -> test.getTestClass().getName()));
    }

    private static String sharedProfile(ClassDescriptor test) {
        return test.findAnnotation(SharedCluster.class)
                .map(shared -> shared.value().name())
                .orElse("");
    }
}
