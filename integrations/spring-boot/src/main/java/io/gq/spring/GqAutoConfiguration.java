package io.gq.spring;

import io.gq.client.GqClient;
import io.gq.client.RecordInterceptor;
import io.gq.client.jobs.JobMiddleware;
import io.micrometer.observation.ObservationRegistry;
import java.time.InstantSource;
import java.util.UUID;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Creates the client, the template and the workers. None of them contacts a broker while the application starts. */
@AutoConfiguration
@EnableConfigurationProperties(GqProperties.class)
@Import({Boot3Health.class, Boot4Health.class})
public final class GqAutoConfiguration {

    /** Lazy, so that a test with {@link InMemoryJobs} connects to nothing. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    GqClient gqClient(GqProperties properties, Environment environment, ObjectProvider<RecordInterceptor> interceptor) {
        GqClient.Builder builder = ClientSetup.builder(properties)
                .clientName(environment.getProperty("spring.application.name", "gq-spring"));
        interceptor.ifAvailable(builder::interceptor);
        return builder.build();
    }

    @Bean
    @ConditionalOnMissingBean(InMemoryJobs.class)
    JobQueues gqJobQueues(GqClient client, GqProperties properties) {
        return new JobQueues(InstantSource.system(), client, properties);
    }

    @Bean
    JobJson gqJobJson(ConfigurableListableBeanFactory beans) {
        return new JobJson(JsonLibraries.find(beans));
    }

    @Bean
    JobObservations gqJobObservations(ObjectProvider<ObservationRegistry> registry) {
        return new JobObservations(registry.getIfUnique(() -> ObservationRegistry.NOOP));
    }

    @Bean
    @ConditionalOnMissingBean
    JobTemplate gqJobTemplate(
            ObjectProvider<JobQueues> cluster,
            ObjectProvider<InMemoryJobs> inMemory,
            JobJson json,
            JobObservations observations,
            GqProperties properties) {
        return template(cluster, inMemory, json, observations, properties);
    }

    private static JobTemplate template(
            ObjectProvider<JobQueues> cluster,
            ObjectProvider<InMemoryJobs> inMemory,
            JobJson json,
            JobObservations observations,
            GqProperties properties) {
        InMemoryJobs test = inMemory.getIfAvailable();
        QueueAccess queues = test == null ? cluster.getObject() : test::queue;
        return new JobTemplate(() -> UUID.randomUUID().toString(), queues, json, observations, properties.queue());
    }

    @Bean
    HandlerScanner gqHandlerScanner(ConfigurableListableBeanFactory beans, JobJson json, GqProperties properties) {
        return new HandlerScanner(beans, json, properties.queue());
    }

    /** Has its own template, because a test may mock the bean. It is created late, because {@link InMemoryJobs} needs the adapter. */
    @Bean
    HandlerAdapter gqHandlerAdapter(
            ObjectProvider<JobQueues> cluster,
            ObjectProvider<InMemoryJobs> inMemory,
            JobJson json,
            JobObservations observations,
            ObjectProvider<JobMiddleware> middleware,
            ApplicationEventPublisher events,
            GqProperties properties) {
        return new HandlerAdapter(
                json,
                observations,
                middleware,
                events,
                SingletonSupplier.of(() -> template(cluster, inMemory, json, observations, properties)));
    }

    @Bean
    @ConditionalOnMissingBean(InMemoryJobs.class)
    JobWorkers gqJobWorkers(HandlerScanner scanner, HandlerAdapter adapter, JobQueues queues, GqProperties properties) {
        return new JobWorkers(Thread::new, scanner, adapter, queues, properties);
    }

    @Bean
    @ConditionalOnMissingBean(InMemoryJobs.class)
    HealthCheck gqHealthCheck(JobQueues queues, JobWorkers workers, GqProperties properties) {
        return new HealthCheck(Thread::new, queues, workers, properties.queue());
    }
}
