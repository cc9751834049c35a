package io.gq.client.group;

/**
 * An entry in the list of consumer groups.
 *
 * @param topics the number of topics that the group reads
 */
public record GroupSummary(String group, int members, int topics) {}
