package io.gq.core.security;

import java.util.Arrays;
import java.util.Locale;

/** A constant that has the same number as in Kafka's protocol. The number is also its stored form. */
public interface KafkaCoded {

    int code();

    String name();

    /** The name in commands and messages, such as {@code describe-configs}. */
    default String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws io.gq.core.BrokerException INVALID_REQUEST if no constant has this code */
    static <E extends Enum<E> & KafkaCoded> E of(Class<E> type, int code) {
        for (E constant : type.getEnumConstants()) {
            if (constant.code() == code) {
                return constant;
            }
        }
        throw SecurityNames.invalid(
                type.getSimpleName(),
                Integer.toString(code),
                "one of "
                        + Arrays.stream(type.getEnumConstants())
                                .map(KafkaCoded::code)
                                .toList());
    }
}
