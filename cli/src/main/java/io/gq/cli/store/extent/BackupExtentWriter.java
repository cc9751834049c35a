package io.gq.cli.store.extent;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.store.format.Page;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Appends to a list of extents, and keeps it short by moving runs of the same level into pages. Not thread-safe. */
public final class BackupExtentWriter {

    /**
     * @param pageExtents the length of a full page
     * @param manifestExtents the longest list that stays in the manifest
     */
    public record Limits(int pageExtents, int manifestExtents) {

        /** A page covers 8 GB of full objects, and a page of such pages 8 TB. */
        public static final Limits DEFAULT = new Limits(1024, 16);
    }

    public interface PageStore {

        /** Stores a new object durably. */
        ObjectRef put(ByteBuffer content) throws IOException;
    }

    private final PageStore pages;
    private final Limits limits;
    private List<BackupExtent> extents;
    private long added;

    public BackupExtentWriter(PageStore pages, Limits limits, List<BackupExtent> extents) {
        this.pages = pages;
        this.limits = limits;
        this.extents = new ArrayList<>(extents);
    }

    public void add(BackupExtent data) throws IOException {
        extents.add(data);
        if (++added % limits.pageExtents() == 0) {
            for (int level = 0; level <= highestLevel(); level++) {
                moveToPages(level, limits.pageExtents());
            }
        }
    }

    /** Returns the list so far, all of whose pages are stored. */
    public List<BackupExtent> extents() {
        return List.copyOf(extents);
    }

    public long endOffset() {
        return BackupExtent.endOf(extents, 0);
    }

    /** Returns a list that is short enough for the manifest. */
    public List<BackupExtent> finish() throws IOException {
        for (int level = 0; extents.size() > limits.manifestExtents(); level++) {
            moveToPages(level, 1);
        }
        return extents();
    }

    private int highestLevel() {
        return extents.stream().mapToInt(BackupExtent::level).max().orElse(0);
    }

    private void moveToPages(int level, int pageExtentsMin) throws IOException {
        List<BackupExtent> shorter = new ArrayList<>();
        for (int from = 0; from < extents.size(); ) {
            int runLevel = extents.get(from).level();
            int to = from + 1;
            while (to < extents.size()
                    && to - from < limits.pageExtents()
                    && extents.get(to).level() == runLevel) {
                to++;
            }
            List<BackupExtent> run = extents.subList(from, to);
            if (runLevel == level && run.size() >= pageExtentsMin) {
                Page page = new Page(run);
                shorter.add(page.storedAs(pages.put(ByteBuffer.wrap(ManifestCodec.encode(page)))));
            } else {
                shorter.addAll(run);
            }
            from = to;
        }
        extents = shorter;
    }
}
