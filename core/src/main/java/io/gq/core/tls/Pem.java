package io.gq.core.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes PEM text, ignoring whatever surrounds the blocks. An error message continues a sentence that starts with the file's name. */
final class Pem {

    private static final Pattern CERTIFICATE = block("[A-Z0-9 ]*CERTIFICATE");
    private static final Pattern KEY = block("PRIVATE KEY");

    private Pem() {}

    private static Pattern block(String label) {
        return Pattern.compile("-+BEGIN " + label + "-+([^-]*)(-+END )?");
    }

    static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> found = new ArrayList<>();
        for (Matcher block = CERTIFICATE.matcher(text); block.find(); ) {
            byte[] encoded = decode(block);
            try {
                found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded)));
            } catch (GeneralSecurityException e) {
                throw new GeneralSecurityException("contains a malformed certificate", e);
            }
        }
        if (found.isEmpty()) {
            throw new GeneralSecurityException("contains no certificate in PEM format");
        }
        return found;
    }

    /** Returns the private key that belongs to a certificate. */
    static PrivateKey key(String text, X509Certificate certificate) throws GeneralSecurityException {
        Matcher block = KEY.matcher(text);
        if (!block.find()) {
            throw new GeneralSecurityException(
                    "contains no unencrypted PKCS#8 key; convert other formats with openssl pkcs8 -topk8 -nocrypt");
        }
        PublicKey expected = certificate.getPublicKey();
        try {
            PrivateKey key = KeyFactory.getInstance(expected.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(decode(block)));
            if (arePair(key, expected)) {
                return key;
            }
            throw new InvalidKeySpecException();
        } catch (InvalidKeySpecException | SignatureException e) {
            throw new GeneralSecurityException("is not the key of the certificate", e);
        }
    }

    private static boolean arePair(PrivateKey key, PublicKey expected) throws GeneralSecurityException {
        if (key instanceof RSAKey own && expected instanceof RSAKey other) {
            return own.getModulus().equals(other.getModulus());
        }
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "DSA" -> "SHA256withDSA";
                    default -> key.getAlgorithm();
                });
        byte[] message = "key pair".getBytes(US_ASCII);
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        signature.initVerify(expected);
        signature.update(message);
        return signature.verify(signed);
    }

    private static byte[] decode(Matcher block) throws GeneralSecurityException {
        if (block.group(2) == null) {
            throw new GeneralSecurityException("is truncated");
        }
        try {
            return Base64.getMimeDecoder().decode(block.group(1));
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("contains invalid Base64", e);
        }
    }
}
