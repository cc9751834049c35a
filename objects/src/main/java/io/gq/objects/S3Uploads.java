package io.gq.objects;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Set;
import java.util.zip.CRC32C;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** The headers that every upload has: a checksum, and the requested encryption. */
record S3Uploads(boolean md5, String encryption, String kmsKeyId) {

    /** @throws StoreSettingsException if an option is invalid */
    static S3Uploads of(S3Options options, S3Caller caller) {
        if (!Set.of("", "crc32c", "md5").contains(options.checksum())) {
            throw new StoreSettingsException(
                    caller.spell("checksum") + ": " + options.checksum() + " (expected: crc32c or md5)");
        }
        if (!Set.of("", "AES256", "aws:kms", "aws:kms:dsse").contains(options.encryption())) {
            throw new StoreSettingsException(caller.spell("encryption") + ": " + options.encryption()
                    + " (expected: AES256, aws:kms or aws:kms:dsse)");
        }
        if (!options.kmsKeyId().isEmpty() && !options.encryption().startsWith("aws:kms")) {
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
