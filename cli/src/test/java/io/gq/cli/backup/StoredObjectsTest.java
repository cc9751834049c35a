package io.gq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.ObjectRef;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.FakeS3;
import io.gq.objects.FakeS3.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredObjectsTest {

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    @ParameterizedTest
    @CsvSource({"GLACIER_INSTANT, true", "DEEP_ARCHIVE, false", "RETRIEVED, false", "TIERING_ARCHIVE, false"})
    void shouldReuseOnlyAnObjectThatStaysReadable(Storage storage, boolean reused) throws IOException {
        ObjectStore store = s3.open();
        ObjectRef object = ObjectRef.of(BackupLayout.data(1, "a", 1, "records"), ByteBuffer.allocate(1));
        store.put(object.name(), ByteBuffer.allocate(1));
        s3.transition(object.name(), storage);
        BackupExtent records = BackupExtent.ofRecords(object, 0, 10, 1, 0);

        assertThat(StoredObjects.check(store, Stream.of(records)).has(records)).isEqualTo(reused);
    }
}
