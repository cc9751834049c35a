package io.gq.cli.store.format;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Stores a manifest as gzipped JSON, {@code {"version":2,"content":{…}}}. The gzip trailer is its checksum. */
public final class ManifestCodec {

    public static final int VERSION = 2;

    /** Of a manifest that omits topics. A reader of version 2 would take it for complete, and prune the last copies of those topics. */
    private static final int PARTIAL_VERSION = 3;

    static final ObjectMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    private static final ObjectMapper VERSION_ONE = JSON.copy().registerModule(ManifestUpgrade.fromVersionOne());

    private record Envelope(int version, Object content) {}

    private ManifestCodec() {}

    /** Encodes a manifest, or another record that is stored in the same envelope. */
    public static byte[] encode(Object content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            boolean partial =
                    content instanceof Manifest manifest && !manifest.omitted().isEmpty();
            JSON.writeValue(out, new Envelope(partial ? PARTIAL_VERSION : VERSION, content));
        }
        if (bytes.size() > ObjectRef.BYTES_MAX) {
            throw new IOException("The manifest has " + bytes.size() + " bytes, but an object can hold only "
                    + ObjectRef.BYTES_MAX + ".");
        }
        return bytes.toByteArray();
    }

    /** @param name of the object, which must agree with the manifest's sequence number */
    public static Manifest decode(String name, byte[] bytes) throws CorruptBackupException {
        Manifest manifest = decode(name, bytes, Manifest.class);
        if (!name.equals(BackupLayout.manifest(manifest.sequence()))) {
            throw new CorruptBackupException(name, "holds the manifest of restore point " + manifest.sequence());
        }
        return manifest;
    }

    public static <T> T decode(String name, byte[] bytes, Class<T> type) throws CorruptBackupException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new CorruptBackupException(name, "is truncated or does not match its checksum");
        }
        String kind = type == Page.class ? "page" : "manifest";
        try (JsonParser json = JSON.createParser(new GZIPInputStream(new ByteArrayInputStream(bytes)))) {
            if (json.nextToken() != JsonToken.START_OBJECT || !"version".equals(json.nextFieldName())) {
                throw new CorruptBackupException(name, "is not a " + kind);
            }
            int version = json.nextIntValue(0);
            boolean manifest = type == Manifest.class;
            int versionMax = manifest ? PARTIAL_VERSION : VERSION;
            if (version < (manifest ? 1 : VERSION) || version > versionMax) {
                throw new CorruptBackupException(
                        name,
                        "has format version " + version + ", but this version of gq reads only up to version "
                                + versionMax);
            }
            if (!"content".equals(json.nextFieldName()) || json.nextToken() != JsonToken.START_OBJECT) {
                throw new CorruptBackupException(name, "is not a " + kind);
            }
            if (manifest && version < PARTIAL_VERSION) {
                return type.cast((version == 1 ? VERSION_ONE : JSON)
                        .readValue(json, ManifestUpgrade.Complete.class)
                        .toManifest());
            }
            return JSON.readValue(json, type);
        } catch (CorruptBackupException e) {
            throw e;
        } catch (IOException e) {
            String cause = e instanceof JsonProcessingException invalid ? invalid.getOriginalMessage() : e.getMessage();
            throw new CorruptBackupException(name, "is not a valid " + kind + ": " + cause);
        }
    }
}
