package io.gq.client.admin;

/**
 * The settings of a route.
 *
 * @param revision grows when the rules, or the partitions or settings of a target, change
 */
public record RouteDescription(
        String name, String source, RouteRules rules, boolean fromBeginning, long revision, boolean paused) {}
