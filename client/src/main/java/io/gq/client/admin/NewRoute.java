package io.gq.client.admin;

/**
 * A route to create.
 *
 * @param fromBeginning whether to route the records that the source already has, in addition to new ones
 */
public record NewRoute(String name, String source, RouteRules rules, boolean fromBeginning) {
    /** Routes only the records that are appended after the route is created. */
    public NewRoute(String name, String source, RouteRules rules) {
        this(name, source, rules, false);
    }
}
