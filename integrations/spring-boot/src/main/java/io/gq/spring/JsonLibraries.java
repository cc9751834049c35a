package io.gq.spring;

import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;

/** Selects the application's mapper. Either version of Jackson may be missing, so only the class for a present one is loaded. */
final class JsonLibraries {

    private static final String OWN_MAPPER = "gqJsonMapper";
    private static final boolean JACKSON_2 = isPresent("com.fasterxml.jackson.databind.ObjectMapper");
    private static final boolean JACKSON_3 = isPresent("tools.jackson.databind.ObjectMapper");

    private JsonLibraries() {}

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, JsonLibraries.class.getClassLoader());
    }

    /** Prefers Jackson 2, because Spring Boot 4 configures it only for an application whose classes still need it. */
    static JsonLibrary find(ListableBeanFactory beans) {
        return Optional.<JsonLibrary>empty()
                .or(() -> JACKSON_2 ? Jackson2.find(beans) : Optional.empty())
                .or(() -> JACKSON_3 ? Jackson3.find(beans) : Optional.empty())
                .orElseThrow(() -> new IllegalStateException(
                        beans.containsBean(OWN_MAPPER)
                                ? "The bean " + OWN_MAPPER
                                        + " must be Jackson 3's JsonMapper or Jackson 2's ObjectMapper."
                                : "gq needs a mapper of Jackson 2 or 3. Enable Spring Boot's JacksonAutoConfiguration, or define a bean named "
                                        + OWN_MAPPER + "."));
    }

    /** Returns the mapper that is meant for jobs, or else the one that Spring would inject into a parameter named mapper. */
    static <T> Optional<T> mapper(ListableBeanFactory beans, Class<T> type) {
        if (beans.containsBean(OWN_MAPPER)) {
            return Optional.of(beans.getBean(OWN_MAPPER))
                    .filter(type::isInstance)
                    .map(type::cast);
        }
        ObjectProvider<T> mappers = beans.getBeanProvider(type);
        return Optional.ofNullable(
                mappers.getIfUnique(() -> beans.containsBean("mapper") && beans.isTypeMatch("mapper", type)
                        ? beans.getBean("mapper", type)
                        : mappers.getIfAvailable()));
    }
}
