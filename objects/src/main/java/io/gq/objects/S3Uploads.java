package io.gq.objects;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.zip.CRC32C;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** The headers that every upload has: a checksum, and the requested encryption. */
record S3Uploads(boolean md5, String encryption, String kmsKeyId) {

    /** @throws StoreSettingsException if an option is invalid */
    static S3Uploads of(S3Options options, S3Caller caller) {
        if (!options.hasValidChecksum()) {
            throw new StoreSettingsException(caller.spell("checksum") + ": " + options.checksum() + " (expected: "
                    + S3Options.CHECKSUM_EXPECTED + ")");
        }
        if (!options.hasValidEncryption()) {
            throw new StoreSettingsException(caller.spell("encryption") + ": " + options.encryption() + " (expected: "
                    + S3Options.ENCRYPTION_EXPECTED + ")");
        }
        if (options.hasUnusedKmsKey()) {
            throw new StoreSettingsException(
                    caller.spell("kms-key-id") + " needs " + caller.spell("encryption") + " aws:kms or aws:kms:dsse.");
        }
        return new S3Uploads(options.checksum().equals("md5"), options.encryption(), options.kmsKeyId());
    }

    void addHeaders(PutObjectRequest.Builder put, ByteBuffer content) {
        if (md5) {
            put.contentMD5(Base64.getEncoder().encodeToString(md5Of(content)));
        } else {
            put.checksumCRC32C(Base64.getEncoder().encodeToString(crcOf(content)));
        }
        put.serverSideEncryption(encryption.isEmpty() ? null : encryption)
                .ssekmsKeyId(kmsKeyId.isEmpty() ? null : kmsKeyId);
    }

    private static byte[] crcOf(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
    }

    private static byte[] md5Of(ByteBuffer content) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(content.duplicate());
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This Java runtime has no MD5.", e);
        }
    }
}
