package io.gq.spring;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Recognizes the classes that lose their data if they are written as {@code {}}. Jackson writes that for a class without visible properties
 * if FAIL_ON_EMPTY_BEANS is off, and always if the class has one of its annotations.
 */
final class HiddenData {

    private HiddenData() {}

    /** Returns true if the class has fields, and no sign that its author wants them left out. */
    static boolean isIn(Class<?> type) {
        List<Class<?>> hierarchy = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .toList();
        return hierarchy.stream().noneMatch(HiddenData::ignoresProperties)
                && hierarchy.stream()
                        .flatMap(one -> Arrays.stream(one.getDeclaredFields()))
                        .anyMatch(HiddenData::isData);
    }

    private static boolean ignoresProperties(Class<?> type) {
        JsonIgnoreProperties named = type.getAnnotation(JsonIgnoreProperties.class);
        return (named != null && named.value().length > 0)
                || Stream.concat(Arrays.stream(type.getDeclaredFields()), Arrays.stream(type.getDeclaredMethods()))
                        .anyMatch(member -> member.isAnnotationPresent(JsonIgnore.class));
    }

    private static boolean isData(Field field) {
        return !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
    }

    static String problem(Class<?> type) {
        return type.getName() + " has data but no visible properties; add getters, or leave it out with @JsonIgnore.";
    }
}
