package io.gq.core.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An implementation that was written against 0.4.0 has only the abstract methods. */
final class StorageFilesTest {

    private final StorageFiles released = (StorageFiles) Proxy.newProxyInstance(
            StorageFiles.class.getClassLoader(), new Class<?>[] {StorageFiles.class}, (proxy, method, arguments) -> {
                try {
                    return method.isDefault()
                            ? InvocationHandler.invokeDefault(proxy, method, arguments)
                            : method.invoke(new NioStorageFiles(), arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });

    @TempDir
    Path directory;

    @Test
    void shouldTellDirectoriesFromFilesAndMissingPaths() throws IOException {
        released.createDirectory(directory.resolve("made"));

        assertThat(released.isDirectory(directory.resolve("made"))).isTrue();
        assertThat(released.isDirectory(Files.createFile(directory.resolve("file"))))
                .isFalse();
        assertThat(released.isDirectory(directory.resolve("missing"))).isFalse();
    }

    @Test
    void shouldReportThatItHasNoHardLinks() {
        assertThatThrownBy(() -> released.link(directory.resolve("file"), directory.resolve("name")))
                .isInstanceOf(UnsupportedOperationException.class);
    }
}
