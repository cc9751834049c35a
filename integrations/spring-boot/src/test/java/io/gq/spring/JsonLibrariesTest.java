package io.gq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.client.jobs.NewJob;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

class JsonLibrariesTest {

    private final ApplicationContextRunner bare = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(GqAutoConfiguration.class))
            .withUserConfiguration(InMemoryJobs.class);

    record Order(int lineCount) {}

    private static JsonMapper snakeCase() {
        return JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
    }

    private static void assertWrites(ApplicationContextRunner application, String property) {
        application.run(context -> assertThat(context.getBean(JobTemplate.class).newJob("", new Order(1), "id"))
                .isEqualTo(NewJob.ofJson("id", "{\"" + property + "\":1}")));
    }

    @Test
    void shouldPreferTheMapperForJobsThenJackson2ThenJackson3() {
        ApplicationContextRunner three = bare.withBean("three", JsonMapper.class, JsonLibrariesTest::snakeCase);
        ApplicationContextRunner both = three.withBean("two", ObjectMapper.class);

        assertWrites(three, "line_count");
        assertWrites(both, "lineCount");
        assertWrites(both.withBean("gqJsonMapper", JsonMapper.class, JsonLibrariesTest::snakeCase), "line_count");
    }

    @Test
    void shouldSelectAmongSeveralMappersOnlyByName() {
        ApplicationContextRunner one = bare.withBean("web", ObjectMapper.class);

        assertWrites(one.withBean("mapper", ObjectMapper.class), "lineCount");
        one.withBean("cache", ObjectMapper.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("web,cache"));
    }

    @Test
    void shouldExplainAMissingMapper() {
        bare.run(context -> assertThat(context).getFailure().hasMessageContaining("gq needs a mapper"));
        bare.withBean("gqJsonMapper", String.class, () -> "")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("gqJsonMapper must be"));
    }
}
