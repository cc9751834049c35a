package io.gq.cli.store.format;

import java.util.List;

/**
 * A part of a manifest that is stored as an object of its own.
 *
 * @param extents at least one; contiguous and of the same level
 */
public record Page(List<BackupExtent> extents) {

    public Page {
        extents = List.copyOf(extents);
        if (extents.stream().mapToInt(BackupExtent::level).distinct().count() != 1) {
            throw new IllegalArgumentException(
                    "extents: " + extents.size() + " (expected: at least one, all of the same level)");
        }
        BackupExtent.checkContiguous(extents, extents.get(0).firstOffset());
    }

    /** Returns the extent that refers to this page once it is stored as that object. */
    public BackupExtent storedAs(ObjectRef object) {
        BackupExtent first = extents.get(0);
        return new BackupExtent(
                object,
                first.firstOffset(),
                BackupExtent.endOf(extents, 0),
                0,
                0,
                first.level() + 1,
                BackupExtent.dataBytes(extents));
    }

    /** Decodes the page of an extent, and checks that it holds what the extent states. */
    public static Page decode(BackupExtent extent, byte[] content) throws CorruptBackupException {
        String name = extent.object().name();
        Page page = ManifestCodec.decode(name, content, Page.class);
        if (page.extents.get(0).level() != extent.level() - 1
                || BackupExtent.dataBytes(page.extents) != extent.dataBytes()
                || !page.storedAs(extent.object()).equals(extent)) {
            throw new CorruptBackupException(
                    name,
                    "does not list the objects for offsets " + extent.firstOffset() + " to " + extent.endOffset());
        }
        return page;
    }
}
