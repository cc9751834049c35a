package io.gq.cli.store.extent;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.store.format.Page;
import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.objects.ObjectStore;
import io.gq.core.objects.OversizedObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads objects and the pages among them. A missing, archived or corrupt one is a {@link CorruptBackupException}. */
public interface ObjectReader {

    byte[] read(ObjectRef object) throws IOException;

    static ObjectReader of(ObjectStore store) {
        return object -> {
            try {
                return object.check(find(store, object.name())
                        .orElseThrow(() -> new CorruptBackupException(object.name(), "is missing")));
            } catch (OversizedObjectException e) {
                throw new CorruptBackupException(
                        object.name(), "has more than the expected " + object.bytes() + " bytes");
            }
        };
    }

    /** Like {@link ObjectStore#get}, but an archived object is a {@link CorruptBackupException}. */
    static Optional<byte[]> find(ObjectStore store, String name) throws IOException {
        try {
            return store.get(name);
        } catch (ArchivedObjectException e) {
            throw CorruptBackupException.archived(name);
        }
    }

    /** Returns the extents in a page. */
    default List<BackupExtent> open(BackupExtent page) throws IOException {
        return Page.decode(page, read(page.object())).extents();
    }

    /** Opens the pages that extend to both sides of the offset, so that a filter on it keeps or drops exactly the right data. */
    default List<BackupExtent> splitAt(List<BackupExtent> extents, long offset) throws IOException {
        List<BackupExtent> split = new ArrayList<>();
        for (BackupExtent extent : extents) {
            if (extent.holdsPage() && extent.firstOffset() < offset && offset < extent.endOffset()) {
                split.addAll(splitAt(open(extent), offset));
            } else {
                split.add(extent);
            }
        }
        return split;
    }

    /** Opens the last page of each level, so that the list ends in data, and those pages can be filled further. */
    default List<BackupExtent> openEnd(List<BackupExtent> extents) throws IOException {
        List<BackupExtent> opened = new ArrayList<>(extents);
        while (!opened.isEmpty() && opened.get(opened.size() - 1).holdsPage()) {
            opened.addAll(open(opened.remove(opened.size() - 1)));
        }
        return opened;
    }
}
