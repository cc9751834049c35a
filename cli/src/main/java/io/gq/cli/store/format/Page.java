package io.gq.cli.store.format;

import java.util.List;

/**
 * A part of a manifest that is stored as an object of its own.
 *
 * @param extents at least one; contiguous and of the same level
 */
public record Page(List<Extent> extents) {

    public Page {
        extents = List.copyOf(extents);
        if (extents.stream().mapToInt(Extent::level).distinct().count() != 1) {
            throw new IllegalArgumentException(
                    "extents: " + extents.size() + " (expected: at least one, all of the same level)");
        }
        Extent.checkContiguous(extents, extents.get(0).firstOffset());
    }

    /** Returns the extent that refers to this page once it is stored as that object. */
    public Extent storedAs(ObjectRef object) {
        Extent first = extents.get(0);
        return new Extent(
                object,
                first.firstOffset(),
                Extent.endOf(extents, 0),
                0,
                0,
                first.level() + 1,
                Extent.dataBytes(extents));
    }

    /** Decodes the page of an extent, and checks that it holds what the extent states. */
    public static Page decode(Extent extent, byte[] content) throws CorruptBackupException {
        String name = extent.object().name();
        Page page = ManifestCodec.decode(name, content, Page.class);
        if (page.extents.get(0).level() != extent.level() - 1
                || Extent.dataBytes(page.extents) != extent.dataBytes()
                || !page.storedAs(extent.object()).equals(extent)) {
            throw new CorruptBackupException(
                    name,
                    "does not list the objects for offsets " + extent.firstOffset() + " to " + extent.endOffset());
        }
        return page;
    }
}
