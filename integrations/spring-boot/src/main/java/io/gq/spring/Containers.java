package io.gq.spring;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a container's elements, so that each is written as it would be on its own, with the type id of its class. Jackson takes type ids
 * from the container's declared element type, which a payload or result has lost to erasure.
 */
final class Containers {

    private Containers() {}

    /** Returns a copy of a collection, map, array or optional with its elements wrapped, and any other value unchanged. */
    static Object wrapElements(Object value, UnaryOperator<Object> wrapper) {
        UnaryOperator<@Nullable Object> wrap = element -> element == null ? null : wrapper.apply(element);
        if (value instanceof Optional<?> optional) {
            return optional.map(wrapper);
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((key, element) -> copy.put(key, wrap.apply(element)));
            return copy;
        }
        if (value instanceof Object[] array) {
            return Arrays.stream(array).map(wrap).toList();
        }
        return value instanceof Collection<?> items ? items.stream().map(wrap).toList() : value;
    }
}
