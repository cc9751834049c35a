package io.gq.objects;

import io.gq.core.objects.ObjectStore;
import io.gq.testing.ObjectStoreContract;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contract in every build. {@link S3StoreTest} runs it against a real server. */
class FakeS3StoreTest extends ObjectStoreContract {

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    private ObjectStore store;

    @BeforeEach
    void open() {
        store = s3.open();
    }

    @Override
    protected ObjectStore store() {
        return store;
    }
}
