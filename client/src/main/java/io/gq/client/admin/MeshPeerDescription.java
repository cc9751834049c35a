package io.gq.client.admin;

/**
 * A broker's status according to another broker's failure detector (the liveness mesh).
 *
 * @param state ALIVE, DEAD, STALLED (treated as dead because its disk has stalled) or UNKNOWN (no contact yet)
 * @param silentMs the time since the last contact, or -1 if there was none
 * @param limitMs the current timeout after which it is declared dead
 * @param gapMaxMs the longest interval between its beacons in the last 10 to 20 s
 * @param deaths how often it has been declared dead since the responding broker started
 */
public record MeshPeerDescription(int node, String state, long silentMs, long limitMs, long gapMaxMs, long deaths) {}
