package io.gq.cli.backup;

import io.gq.cli.backup.format.BackupLayout;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.cli.store.ObjectStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The sizes of the objects that a new restore point may reuse. Without this check, one lost object would ruin every later point. */
record StoredObjects(Map<String, Long> sizes) {

    /** Finds the objects of the previous point, and those that were already written for the next. */
    static StoredObjects list(ObjectStore store, Optional<Manifest> previous, long sequence) throws IOException {
        Set<String> wanted = new HashSet<>();
        previous.ifPresent(manifest -> manifest.objects().forEach(object -> wanted.add(object.name())));
        Map<String, Long> sizes = new HashMap<>();
        store.list(BackupLayout.DATA, entry -> {
            if (wanted.contains(entry.name())
                    || BackupLayout.sequenceOfData(entry.name()).orElse(0) == sequence) {
                sizes.put(entry.name(), entry.bytes());
            }
        });
        return new StoredObjects(sizes);
    }

    boolean has(ObjectRef object) {
        return sizes.getOrDefault(object.name(), -1L) == object.bytes();
    }
}
