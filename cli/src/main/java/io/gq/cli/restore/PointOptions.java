package io.gq.cli.restore;

import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects a restore point. */
final class PointOptions {

    @Option(names = "--point", paramLabel = "N", description = "The restore point with this number.")
    @Nullable
    Long point;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "The last restore point at or before this time, such as 2026-01-31T12:00 or -2h.")
    @Nullable
    String at;

    boolean given() {
        return point != null || at != null;
    }

    /** Without an option, selects the newest point. */
    Manifest select(BackupReader reader) throws IOException {
        if (point != null && at != null) {
            throw new UsageException("Use either --point or --at.");
        }
        List<Long> points = reader.points();
        long newest = points.get(points.size() - 1);
        if (point != null && !points.contains(point)) {
            throw new UsageException("--point: " + point + " (expected: an existing restore point from " + points.get(0)
                    + " to " + newest + ")");
        }
        if (at == null) {
            return reader.manifest(point == null ? newest : point);
        }
        int index = reader.lastIndexAt(points, Values.time("--at", at));
        if (index + 1 < points.size()) {
            // If this manifest is corrupt, its time is unknown, and it may be the point that was asked for.
            var unused = reader.manifest(points.get(index + 1));
        }
        if (index < 0) {
            throw new UsageException("There is no restore point at or before " + at + ". The oldest is "
                    + BackupText.point(reader.manifest(points.get(0))) + ".");
        }
        return reader.manifest(points.get(index));
    }
}
