package io.gq.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MakeCertificatesTest {

    /** Gives OpenSSL the defaults of macOS: explicit curve parameters, and no extensions for an authority. */
    private static final String LIBRESSL = """
            openssl() {
              local argument arguments=()
              for argument; do
                arguments+=("$argument")
                if [[ $argument == ec_paramgen_curve:* ]]; then arguments+=(-pkeyopt ec_param_enc:explicit); fi
              done
              OPENSSL_CONF=/dev/null command openssl "${arguments[@]}"
            }
            export -f openssl
            """;

    @TempDir
    Path keys;

    @Test
    void shouldWriteCertificatesThatJavaReadsWhateverTheDefaultsOfOpenSsl() throws Exception {
        assertThat(run("\"$0\" . one && \"$0\" . two")).isEqualTo("./one.crt\n./two.crt\n");

        X509Certificate authority = certificate("ca.crt");
        assertThat(authority.getBasicConstraints()).isNotNegative();
        certificate("two.crt").verify(authority.getPublicKey());
    }

    @Test
    void shouldRejectAnAuthorityThatJavaCannotRead() throws Exception {
        assertThat(run("""
                        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=old -keyout ca.key -out ca.crt
                        "$0" . one
                        """)).contains("explicit curve parameters");
        assertThat(keys.resolve("one.crt")).doesNotExist();
    }

    private String run(String commands) throws Exception {
        Path script = Installation.project().resolve("scripts/make-certificates.sh");
        Process process = new ProcessBuilder("bash", "-c", LIBRESSL + commands, script.toString())
                .directory(keys.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    private X509Certificate certificate(String name) throws Exception {
        try (InputStream in = Files.newInputStream(keys.resolve(name))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }
}
