package io.gq.broker.data;

import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the public keys that were last fetched from identity providers. Errors are only logged, because the keys can be fetched again. */
public record IssuerKeysFile(StorageFiles files, Path dataDir) {

    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeysFile.class);
    private static final String NAME = "gq.issuer-keys";

    /** Empty if the file is missing or not readable. */
    public String load() {
        try {
            return DurableFiles.read(files, dataDir.resolve(NAME));
        } catch (NoSuchFileException e) {
            return "";
        } catch (IOException e) {
            LOG.warn("cannot read the stored signing keys dir={} cause={}", dataDir, e.toString());
            return "";
        }
    }

    public void store(String text) {
        try {
            DurableFiles.replace(files, dataDir.resolve(NAME), text);
        } catch (IOException e) {
            LOG.warn("cannot store the signing keys dir={} cause={}", dataDir, e.toString());
        }
    }
}
