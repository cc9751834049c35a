package io.gq.raft;

import io.gq.core.tls.TlsMaterial;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Trusts who holds a certificate of the cluster's authorities and is a member; the host it connects from or listens at is of no matter. */
final class MemberTrust extends X509ExtendedTrustManager {

    private final X509TrustManager signatures;
    private final Predicate<X509Certificate> member;

    private MemberTrust(X509TrustManager signatures, Predicate<X509Certificate> member) {
        this.signatures = signatures;
        this.member = member;
    }

    static MemberTrust of(TlsMaterial material, Predicate<X509Certificate> member)
            throws IOException, GeneralSecurityException {
        if (material.authorities().isEmpty()) {
            throw new GeneralSecurityException("a Raft listener requires ca_file");
        }
        for (TrustManager manager : material.trustManagers().getTrustManagers()) {
            if (manager instanceof X509TrustManager found) {
                return new MemberTrust(found, member);
            }
        }
        throw new GeneralSecurityException("PKIX: no X.509 trust manager");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        signatures.checkClientTrusted(chain, authType);
        checkMember(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        signatures.checkServerTrusted(chain, authType);
        checkMember(chain[0]);
    }

    private void checkMember(X509Certificate certificate) throws CertificateException {
        if (!member.test(certificate)) {
            throw new CertificateException("the certificate of " + certificate.getSubjectX500Principal()
                    + " does not belong to a broker of this cluster");
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return signatures.getAcceptedIssuers();
    }
}
