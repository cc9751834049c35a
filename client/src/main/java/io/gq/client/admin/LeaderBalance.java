package io.gq.client.admin;

/**
 * The result of balancing leaders, as partition counts.
 *
 * @param moved partitions transferred to their preferred leader
 * @param preferred partitions that were already on their preferred leader
 * @param left partitions not moved because they have no leader, the preferred leader is down, or the transfer timed out
 */
public record LeaderBalance(int moved, int preferred, int left) {}
