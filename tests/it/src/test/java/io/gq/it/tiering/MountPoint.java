package io.gq.it.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.image.Wire;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The empty directory that is left while a store is not mounted. A write that was under way can still end in it, and mounting the store again
 * hides that, as it does for a real volume.
 */
final class MountPoint implements AutoCloseable {

    private final Path location;
    private final Path aside;

    private MountPoint(Path location, Path aside) {
        this.location = location;
        this.aside = aside;
    }

    /** @param location the store's directory, or one broker's link to it */
    static MountPoint unmount(Path location) throws IOException {
        Path aside = Files.createTempDirectory(location.getParent(), "unmounted");
        Files.move(location, aside.resolve("volume"));
        Files.createDirectory(location);
        return new MountPoint(location, aside);
    }

    /**
     * Checks that no write has begun since the store was unmounted.
     *
     * @param endOffset of the topic at that time
     * @param brokers that use this directory, each of which may have been renewing the marker
     */
    void assertUnused(TopicInfo topic, long endOffset, int brokers) throws IOException {
        String id = Wire.topicId(topic.getId()).value().toString();
        try (Stream<Path> walk = Files.walk(location)) {
            List<Path> files = walk.filter(Files::isRegularFile).toList();
            assertThat(files)
                    .filteredOn(file -> file.toString().contains(id))
                    .allMatch(extent -> Long.parseLong(name(extent).substring(0, 19)) < endOffset);
            assertThat(files)
                    .filteredOn(file -> name(file).startsWith("marker-"))
                    .hasSizeLessThanOrEqualTo(brokers)
                    .allMatch(renewal -> name(renewal).matches(".*-[0-7]"));
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    /** Mounts the store again. */
    @Override
    public void close() throws IOException {
        Files.move(location, aside.resolve("hidden"));
        Files.move(aside.resolve("volume"), location);
    }
}
