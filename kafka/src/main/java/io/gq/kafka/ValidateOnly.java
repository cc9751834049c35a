package io.gq.kafka;

import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.ApiRegistry;
import java.lang.reflect.Method;
import java.util.Arrays;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Keeps requests that set {@code validateOnly} away from the real handlers.
 *
 * @param dryRuns handlers whose services cannot change anything
 */
record ValidateOnly(ApiRegistry dryRuns) {

    /** @throws IllegalStateException if the API has the field but no handler for dry runs */
    ApiHandler<ApiMessage> divert(ApiKeys key, ApiHandler<ApiMessage> real) {
        // The generated requests have no common interface for the field.
        Method field = Arrays.stream(key.messageType.newRequest().getClass().getMethods())
                .filter(method -> method.getName().equals("validateOnly"))
                .findFirst()
                .orElse(null);
        if (field == null) {
            return real;
        }
        ApiHandler<ApiMessage> dry = dryRuns.find(key.id)
                .orElseThrow(() -> new IllegalStateException(key.name + " has no handler for dry runs."))
                .handler();
        return (context, request) -> (isSet(field, request) ? dry : real).handle(context, request);
    }

    private static boolean isSet(Method field, ApiMessage request) {
        try {
            return (Boolean) field.invoke(request);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
