package io.gq.cli.store.extent;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.support.Parallel;
import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import io.gq.core.objects.ObjectStore.Availability;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the objects that restore points need with a listing of the store, by sorting both together. Declare the needs first, and then
 * call one of the comparisons once.
 */
public final class Inventory implements AutoCloseable {

    private static final int ITEMS_IN_MEMORY_MAX = 50_000;
    private static final int THREADS = 8;

    /**
     * A needed object.
     *
     * @param root the index of the declared extent that leads to it, or -1
     * @param firstOffset of its own extent
     */
    public record Need(ObjectRef object, int root, long firstOffset) {}

    public record Stored(String name, long bytes) {}

    public interface CorruptPageHandler {
        void handle(Need page, CorruptBackupException problem) throws IOException;
    }

    /** A need, or an entry of the listing, which sorts before the needs of its name. */
    private record Item(
            String name,
            boolean needed,
            long bytes,
            long crc32c,
            int root,
            long firstOffset,
            Availability availability) {

        static final Comparator<Item> ORDER = Comparator.comparing(Item::name).thenComparing(Item::needed);

        static final Item NONE = listed("", 0, Availability.ONLINE);

        static Item listed(String name, long bytes, Availability availability) {
            return new Item(name, false, bytes, 0, 0, 0, availability);
        }
    }

    private final ObjectStore store;
    private final ExternalSorter<Item> items = new ExternalSorter<>(
            Item.ORDER, new ItemCodec(), ITEMS_IN_MEMORY_MAX, Path.of(System.getProperty("java.io.tmpdir")));
    private Item previous = Item.NONE;

    public Inventory(ObjectStore store) {
        this.store = store;
    }

    /** Declares objects, extents and everything in their pages. Fails if a page is missing or corrupt. */
    public void need(List<ObjectRef> objects, List<BackupExtent> roots) throws IOException {
        for (ObjectRef object : objects) {
            add(new Need(object, -1, 0));
        }
        // Failing immediately would interrupt the other threads, which closes any temporary file that they are writing.
        AtomicReference<@Nullable CorruptBackupException> corrupt = new AtomicReference<>();
        need(roots, (page, problem) -> corrupt.compareAndSet(null, problem));
        CorruptBackupException first = corrupt.get();
        if (first != null) {
            throw first;
        }
    }

    /** @param corruptPages is called on several threads */
    public void need(List<BackupExtent> roots, CorruptPageHandler corruptPages) throws IOException {
        ObjectReader reader = ObjectReader.of(store);
        Parallel.forEach(IntStream.range(0, roots.size()).boxed().toList(), THREADS, root -> {
            BackupExtentCursor cursor = new BackupExtentCursor(reader, List.of(roots.get(root)));
            for (BackupExtent extent = cursor.next(); extent != null; extent = cursor.next()) {
                Need need = new Need(extent.object(), root, extent.firstOffset());
                add(need);
                try {
                    if (extent.holdsPage()) {
                        cursor.enter(extent);
                    }
                } catch (CorruptBackupException e) {
                    corruptPages.handle(need, e);
                }
            }
        });
    }

    private synchronized void add(Need need) throws IOException {
        ObjectRef object = need.object();
        items.add(new Item(
                object.name(),
                true,
                object.bytes(),
                object.crc32c(),
                need.root(),
                need.firstOffset(),
                Availability.ONLINE));
    }

    /** Reports the needed objects that the store does not list with the right size, or that cannot be read now. */
    public void forEachMissing(IoConsumer<Need> missing) throws IOException {
        forEachMissing(EnumSet.of(Availability.ONLINE, Availability.RETRIEVED), missing);
    }

    /** Also reports the archived objects that can be read for a limited time. */
    public void forEachMissingOrArchived(IoConsumer<Need> missing) throws IOException {
        forEachMissing(EnumSet.of(Availability.ONLINE), missing);
    }

    private synchronized void forEachMissing(Set<Availability> accepted, IoConsumer<Need> missing) throws IOException {
        addListing();
        items.forEach(item -> {
            if (!item.needed()) {
                previous = item;
            } else if (!previous.name().equals(item.name())
                    || previous.bytes() != item.bytes()
                    || !accepted.contains(previous.availability())) {
                ObjectRef object = new ObjectRef(item.name(), (int) item.bytes(), item.crc32c());
                missing.accept(new Need(object, item.root(), item.firstOffset()));
            }
        });
    }

    /** Reports the stored objects that are not needed. The listing is complete before the first is reported. */
    public synchronized void forEachUnneeded(IoConsumer<Stored> unneeded) throws IOException {
        addListing();
        IoConsumer<Item> advance = item -> {
            if (!previous.name().equals(item.name()) && !previous.needed() && !previous.equals(Item.NONE)) {
                unneeded.accept(new Stored(previous.name(), previous.bytes()));
            }
            previous = item;
        };
        items.forEach(advance);
        advance.accept(Item.NONE);
    }

    private void addListing() throws IOException {
        store.list(
                BackupLayout.DATA, entry -> items.add(Item.listed(entry.name(), entry.bytes(), entry.availability())));
    }

    @Override
    public synchronized void close() throws IOException {
        items.close();
    }

    private static final class ItemCodec implements ExternalSorter.Codec<Item> {

        private static final List<Availability> AVAILABILITIES = List.of(Availability.values());

        @Override
        public void write(Item item, DataOutput out) throws IOException {
            out.writeUTF(item.name());
            out.writeBoolean(item.needed());
            out.writeLong(item.bytes());
            out.writeLong(item.crc32c());
            out.writeInt(item.root());
            out.writeLong(item.firstOffset());
            out.writeByte(AVAILABILITIES.indexOf(item.availability()));
        }

        @Override
        public Item read(DataInput in) throws IOException {
            return new Item(
                    in.readUTF(),
                    in.readBoolean(),
                    in.readLong(),
                    in.readLong(),
                    in.readInt(),
                    in.readLong(),
                    AVAILABILITIES.get(in.readByte()));
        }
    }
}
