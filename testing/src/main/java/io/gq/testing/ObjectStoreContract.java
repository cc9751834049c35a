package io.gq.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What every store must do. */
public abstract class ObjectStoreContract {

    /** The same store for the whole of a test, empty at its start. */
    protected abstract ObjectStore store();

    public static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    protected List<String> names(String prefix) throws IOException {
        List<String> names = new ArrayList<>();
        store().list(prefix, entry -> names.add(entry.name()));
        return names.stream().sorted().toList();
    }

    @Test
    void shouldReturnTheRemainingBytesOfTheBuffer() throws IOException {
        byte[] bytes = new byte[(3 << 20) + 17];
        new Random(1).nextBytes(bytes);
        ByteBuffer content = ByteBuffer.wrap(bytes, 5, bytes.length - 9);

        store().put("a/b=c+d@e.f", content);

        assertThat(ByteBuffer.wrap(store().get("a/b=c+d@e.f").orElseThrow())).isEqualTo(content);
        assertThat(content.position()).isEqualTo(5);
        assertThat(names("")).containsExactly("a/b=c+d@e.f");
    }

    @Test
    void shouldReplaceAndDelete() throws IOException {
        store().put("a/b", text("old"));
        store().put("a/b", text(""));
        assertThat(store().get("a/b").orElseThrow()).isEmpty();

        store().delete("a/b");
        store().delete("a/b");

        assertThat(store().get("a/b")).isEmpty();
        assertThat(names("")).isEmpty();
    }

    @Test
    void shouldListAPrefix() throws IOException {
        for (String name : List.of("b", "a/2/x", "a-1", "a/10", "a/1", "ab/c")) {
            store().put(name, text(name));
        }

        assertThat(names("")).containsExactly("a-1", "a/1", "a/10", "a/2/x", "ab/c", "b");
        assertThat(names("a/")).containsExactly("a/1", "a/10", "a/2/x");
        assertThat(names("a/1")).containsExactly("a/1", "a/10");
        assertThat(names("c/")).isEmpty();
    }

    @Test
    void shouldLetOneOfSeveralWritersCreateAnObject() throws Exception {
        List<Callable<Boolean>> writers = IntStream.range(0, 8)
                .<Callable<Boolean>>mapToObj(writer -> () -> store().putIfAbsent("point", text("writer " + writer)))
                .toList();
        List<Boolean> created = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Boolean> result : threads.invokeAll(writers)) {
                created.add(result.get());
            }
        } finally {
            threads.shutdown();
        }

        assertThat(created).containsOnlyOnce(true);
        String winner = "writer " + created.indexOf(true);
        assertThat(store().get("point").orElseThrow()).asString(UTF_8).isEqualTo(winner);
        assertThat(store().putIfAbsent("point", text(winner))).as("a retry").isTrue();
    }

    @Test
    void shouldReadARange() throws IOException {
        byte[] bytes = new byte[(3 << 20) + 17];
        new Random(2).nextBytes(bytes);
        store().put("a/b", ByteBuffer.wrap(bytes));

        assertThat(store().get("a/b", 0, 1)).hasValue(Arrays.copyOf(bytes, 1));
        assertThat(store().get("a/b", 7, 2 << 20)).hasValue(Arrays.copyOfRange(bytes, 7, 7 + (2 << 20)));
        assertThat(store().get("a/b", 0, bytes.length)).hasValue(bytes);
    }

    @Test
    void shouldShortenARangeAtTheEndOfTheObject() throws IOException {
        store().put("a", text("content"));
        store().put("empty", text(""));

        assertThat(range("a", 4, 4)).isEqualTo("ent");
        assertThat(range("a", 0, ObjectStore.OBJECT_BYTES_MAX)).isEqualTo("content");
        assertThat(range("a", 7, 1)).isEmpty();
        assertThat(range("a", Integer.MAX_VALUE, 100)).isEmpty();
        assertThat(range("empty", 0, 1)).isEmpty();
        assertThat(store().get("missing", 0, 1)).isEmpty();
        assertThat(store().get("missing/too", 5, 1)).isEmpty();
    }

    private String range(String name, int position, int length) throws IOException {
        return new String(store().get(name, position, length).orElseThrow(), UTF_8);
    }

    @Test
    void shouldRejectInvalidRange() {
        assertThatIllegalArgumentException().isThrownBy(() -> store().get("a", -1, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> store().get("a", 0, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> store().get("a", 0, ObjectStore.OBJECT_BYTES_MAX + 1));
    }

    @Test
    void shouldRejectInvalidNames() {
        for (String name : List.of("", "../outside", "/absolute", "a//b", "a/", "a/.hidden", "a b", "a\\b")) {
            assertThatIllegalArgumentException().as(name).isThrownBy(() -> store().put(name, text("x")));
            assertThatIllegalArgumentException().as(name).isThrownBy(() -> store().get(name));
            assertThatIllegalArgumentException().as(name).isThrownBy(() -> store().get(name, 0, 1));
            assertThatIllegalArgumentException().as(name).isThrownBy(() -> store().delete(name));
        }
    }

    @Test
    void shouldRejectOversizedObject() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> store().put("large", ByteBuffer.allocate(ObjectStore.OBJECT_BYTES_MAX + 1)))
                .withMessageContaining("large");
    }
}
