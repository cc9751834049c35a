package io.gq.core.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The PEM files of a listener, and the TLS contexts that are built from them. A reload replaces entire contexts, so a handshake never
 * mixes two versions, and a session from before the reload cannot be resumed. Open connections are unaffected. Thread-safe.
 */
public final class TlsFiles {

    /** Builds a TLS library's context. */
    public interface ContextFactory<T> {
        T create(TlsMaterial material) throws GeneralSecurityException, IOException;
    }

    /** Throws if new files must not replace those in use. */
    public interface Check {
        void verify(TlsMaterial current, TlsMaterial replacement) throws GeneralSecurityException;
    }

    private record Contents(String certificate, String key, Optional<String> authorities) {}

    private record Derived<T>(ContextFactory<T> factory, AtomicReference<T> context) {

        /** Returns the step that puts the new context into use. */
        Runnable prepare(TlsMaterial material) throws GeneralSecurityException, IOException {
            T next = factory.create(material);
            return () -> context.set(next);
        }
    }

    private final String setting;
    private final Path certFile;
    private final Path keyFile;
    private final Optional<Path> caFile;
    private final List<Derived<?>> derived = new ArrayList<>();
    private final List<Runnable> observers = new ArrayList<>();
    private Contents contents;
    private volatile TlsMaterial current;

    /**
     * @param setting names the files in error messages, such as {@code listeners.grpc.tls}
     * @throws BrokerException INVALID_CONFIG if the files are unusable
     */
    public TlsFiles(String setting, Path certFile, Path keyFile, Optional<Path> caFile) {
        this.setting = setting;
        this.certFile = certFile;
        this.keyFile = keyFile;
        this.caFile = caFile;
        this.contents = read();
        this.current = parse(contents);
    }

    public TlsMaterial current() {
        return current;
    }

    /**
     * Builds a context now and again at each reload. Call the result for each new connection.
     *
     * @throws BrokerException INVALID_CONFIG if the factory fails
     */
    public synchronized <T> Supplier<T> context(ContextFactory<T> factory) {
        try {
            AtomicReference<T> context = new AtomicReference<>(factory.create(current));
            derived.add(new Derived<>(factory, context));
            return context::get;
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw unusable(String.valueOf(e.getMessage()), e);
        }
    }

    /** Runs the observer after each reload, on the thread that reloads. */
    public synchronized void onReload(Runnable observer) {
        observers.add(observer);
    }

    /**
     * Reads the files, and replaces all contexts if their contents have changed. Blocks on the disk.
     *
     * @return whether they had changed
     * @throws BrokerException INVALID_CONFIG if the new files are unusable, in which case the old ones remain in use
     */
    public synchronized boolean reload(Check check) {
        Contents found = read();
        if (found.equals(contents)) {
            return false;
        }
        TlsMaterial replacement = parse(found);
        List<Runnable> swaps = new ArrayList<>();
        try {
            check.verify(current, replacement);
            for (Derived<?> each : derived) {
                swaps.add(each.prepare(replacement));
            }
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw unusable(String.valueOf(e.getMessage()), e);
        }
        swaps.forEach(Runnable::run);
        contents = found;
        current = replacement;
        observers.forEach(Runnable::run);
        return true;
    }

    private Contents read() {
        return new Contents(read(certFile), read(keyFile), caFile.map(this::read));
    }

    private String read(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException e) {
            throw unusable(file + " is unreadable (" + e.getClass().getSimpleName() + ")", e);
        }
    }

    private TlsMaterial parse(Contents found) {
        Path file = certFile;
        try {
            List<X509Certificate> chain = Pem.certificates(found.certificate());
            file = keyFile;
            PrivateKey key = Pem.key(found.key(), chain.get(0));
            if (found.authorities().isEmpty()) {
                return new TlsMaterial(chain, key, List.of());
            }
            file = caFile.orElseThrow();
            return new TlsMaterial(
                    chain, key, Pem.certificates(found.authorities().get()));
        } catch (GeneralSecurityException e) {
            throw unusable(file + " " + e.getMessage(), e);
        }
    }

    private BrokerException unusable(String reason, Exception cause) {
        return new BrokerException(
                ErrorCode.INVALID_CONFIG, "Cannot load the PEM files of " + setting + ": " + reason + ".", cause);
    }
}
