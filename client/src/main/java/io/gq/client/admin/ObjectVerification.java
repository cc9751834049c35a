package io.gq.client.admin;

import java.util.List;

/**
 * The comparison of a tiered partition's catalogue with the object store.
 *
 * @param objects how many objects of the catalogue were checked
 * @param bytes their size
 * @param read whether their checksums were verified, and not only their presence and size
 * @param damaged how many are missing, of the wrong size or corrupt
 * @param damage a sentence for each of the first 100 of those, with its location and offsets
 * @param uncatalogued objects that the catalogue does not list. They are being uploaded, or wait for their deletion
 * @param error why the check is incomplete, or empty
 */
public record ObjectVerification(
        long objects, long bytes, boolean read, long damaged, List<String> damage, long uncatalogued, String error) {

    public ObjectVerification {
        damage = List.copyOf(damage);
    }

    /** Returns true if every object was checked and is intact. */
    public boolean clean() {
        return damaged == 0 && error.isEmpty();
    }
}
