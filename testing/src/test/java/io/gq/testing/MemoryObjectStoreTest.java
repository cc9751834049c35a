package io.gq.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gq.core.objects.ObjectStore;
import io.gq.testing.MemoryObjectStore.Interceptor;
import io.gq.testing.MemoryObjectStore.Operation;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MemoryObjectStoreTest extends ObjectStoreContract {

    private final MemoryObjectStore store = new MemoryObjectStore();

    @Override
    protected ObjectStore store() {
        return store;
    }

    @Test
    void shouldFailACallBeforeItsEffectOrLoseItsResponse() {
        store.intercept(new Interceptor() {
            @Override
            public void before(Operation op, String name) throws IOException {
                if (name.equals("failed")) {
                    throw new IOException("before " + op);
                }
            }

            @Override
            public void after(Operation op, String name) throws IOException {
                throw new IOException("after " + op);
            }
        });

        assertThatIOException().isThrownBy(() -> store.put("failed", text("x"))).withMessage("before PUT");
        assertThatIOException().isThrownBy(() -> store.put("lost", text("x"))).withMessage("after PUT");
        assertThat(store.names()).containsExactly("lost");
        assertThatIOException().isThrownBy(() -> store.get("lost")).withMessage("after GET");
        assertThatIOException().isThrownBy(() -> names("")).withMessage("after LIST");
        assertThatIOException().isThrownBy(() -> store.delete("lost")).withMessage("after DELETE");
        assertThat(store.names()).isEmpty();
    }
}
