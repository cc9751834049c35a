package io.gq.client.admin;

/**
 * The object store of tiered topics, as one broker finds it.
 *
 * @param state its marker compared with the cluster's: {@code current}; {@code unmarked} if it has none; {@code older} if the store is an
 *     earlier copy; {@code newer} if the cluster's disks are an earlier copy
 */
public record TieringStore(String location, String state) {}
