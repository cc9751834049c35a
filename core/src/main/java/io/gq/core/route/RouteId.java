package io.gq.core.route;

import java.util.UUID;

/** Identifies a route. A route that is created again under the same name gets a new id; a restored one keeps its id. */
public record RouteId(UUID value) {
    @Override
    public String toString() {
        return value.toString();
    }
}
