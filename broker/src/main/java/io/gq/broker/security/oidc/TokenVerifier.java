package io.gq.broker.security.oidc;

import static io.gq.broker.security.oidc.TokenRejectedException.invalid;
import static io.gq.broker.security.oidc.TokenRejectedException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.broker.security.oidc.TokenRejectedException.Kind;
import io.gq.controller.image.SecurityImage;
import io.gq.core.security.Issuer;
import io.gq.core.security.ScramMechanism;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Verifies JWTs against the cluster's issuers. Thread-safe; no method blocks. */
public final class TokenVerifier {

    /** Of the cached tokens together. A token's length bounds the size of its identity. */
    private static final long CACHED_LENGTH_MAX = 8 << 20;

    private record Cached(JwtIdentity identity, int length) {}

    private final Supplier<SecurityImage> images;
    private final IssuerKeys keys;
    private final InstantSource clock;
    private final Optional<ConsoleClient> console;

    /** By SHA-256, in access order. Each REST request presents its token again. */
    private final Map<String, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);

    private long cachedLength;

    public TokenVerifier(Supplier<SecurityImage> images, IssuerKeys keys, InstantSource clock) {
        this(images, keys, clock, Optional.empty());
    }

    /** @param console its ID tokens are never accepted as bearer tokens */
    public TokenVerifier(
            Supplier<SecurityImage> images, IssuerKeys keys, InstantSource clock, Optional<ConsoleClient> console) {
        this.images = images;
        this.keys = keys;
        this.clock = clock;
        this.console = console;
    }

    /** Whether the text is a JWT that claims to be from one of the issuers. */
    public boolean recognizes(String text) {
        try {
            return !images.get().issuers().isEmpty()
                    && issuerOf(SignedToken.parse(text)).isPresent();
        } catch (TokenRejectedException e) {
            return false;
        }
    }

    /** @throws TokenRejectedException also if the token's key has yet to be fetched */
    public JwtIdentity verify(String text) {
        String digest = digest(text);
        JwtIdentity identity =
                cached(digest).filter(known -> objection(known).isEmpty()).orElse(null);
        if (identity == null) {
            SignedToken token = SignedToken.parse(text);
            Issuer issuer = issuerOf(token).orElseThrow(() -> unknownIssuer(token));
            if (token.claims().isConsoleIdToken(console)) {
                throw invalid("the token was issued to the console's client, and is not accepted as a bearer token");
            }
            identity =
                    token.claims().identify(issuer, signer(issuer, token, digest), issuer.audiences(), clock.instant());
            remember(digest, new Cached(identity, text.length()));
        }
        return unexpired(identity);
    }

    /** As {@link #verify}, but waits for a fetch of the keys that is running or may start now. */
    public CompletableFuture<JwtIdentity> verifyAfterFetch(String text) {
        return afterFetch(text, () -> verify(text));
    }

    /** Verifies the ID token of one sign-in. It stays out of the cache, which holds what {@link #verify} accepts. */
    CompletableFuture<JwtIdentity> verifyIdToken(String text, ConsoleClient client, String nonce) {
        return afterFetch(text, () -> {
            SignedToken token = SignedToken.parse(text);
            token.claims().checkSignIn(client, nonce);
            Issuer issuer = issuerOf(token).orElseThrow(() -> unknownIssuer(token));
            String key = signer(issuer, token, digest(text));
            return unexpired(token.claims().identify(issuer, key, List.of(client.id()), clock.instant()));
        });
    }

    boolean hasIssuer(String url) {
        return issuerAt(url).isPresent();
    }

    /** Why the token that proved an identity would have to be verified again, if it would. */
    public Optional<String> objection(JwtIdentity identity) {
        if (images.get()
                .issuer(identity.issuer().alias())
                .filter(identity.issuer()::equals)
                .isEmpty()) {
            return Optional.of("the issuer was changed");
        }
        return keys.trusts(identity) ? Optional.empty() : Optional.of("the token's signing key is no longer valid");
    }

    private CompletableFuture<JwtIdentity> afterFetch(String text, Supplier<JwtIdentity> verification) {
        try {
            return CompletableFuture.completedFuture(verification.get());
        } catch (TokenRejectedException e) {
            return e.kind() != Kind.UNDECIDED
                    ? CompletableFuture.failedFuture(e)
                    : issuerOf(SignedToken.parse(text))
                            .map(issuer -> keys.ring(issuer).settled())
                            .orElseGet(() -> CompletableFuture.completedFuture(null))
                            .thenApply(fetched -> verification.get());
        }
    }

    private JwtIdentity unexpired(JwtIdentity identity) {
        if (!clock.instant().isBefore(identity.acceptedUntil())) {
            throw new TokenRejectedException(
                    Kind.OUTDATED, "the token of " + identity.user() + " expired at " + identity.expiry());
        }
        return identity;
    }

    private static String digest(String text) {
        return HexFormat.of().formatHex(ScramMechanism.SCRAM_SHA_256.hash(text.getBytes(UTF_8)));
    }

    private String signer(Issuer issuer, SignedToken token, String digest) {
        KeyRing ring = keys.ring(issuer);
        SigningKeys current = ring.current();
        return current.signer(token).orElseThrow(() -> ring.miss(current, token.keyId(), digest));
    }

    private Optional<Issuer> issuerOf(SignedToken token) {
        return issuerAt(token.claims().issuer());
    }

    private Optional<Issuer> issuerAt(String url) {
        return images.get().issuers().stream()
                .filter(issuer -> issuer.url().equals(url))
                .findFirst();
    }

    private TokenRejectedException unknownIssuer(SignedToken token) {
        List<String> known = images.get().issuers().stream().map(Issuer::url).toList();
        return invalid("claim iss: '" + quote(token.claims().issuer()) + "' (expected: "
                + (known.isEmpty() ? "an issuer that was added with gq-admin set-issuer" : "one of " + known) + ")");
    }

    private synchronized Optional<JwtIdentity> cached(String digest) {
        return Optional.ofNullable(cache.get(digest)).map(Cached::identity);
    }

    private synchronized void remember(String digest, Cached entry) {
        if (cache.put(digest, entry) == null) {
            cachedLength += entry.length();
        }
        for (Iterator<Cached> oldest = cache.values().iterator(); cachedLength > CACHED_LENGTH_MAX; oldest.remove()) {
            cachedLength -= oldest.next().length();
        }
    }
}
