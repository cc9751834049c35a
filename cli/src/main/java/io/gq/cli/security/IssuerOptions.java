package io.gq.cli.security;

import io.gq.cli.support.InputText;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.core.security.Issuer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The settings of an issuer. One that is not given keeps its value. */
final class IssuerOptions {

    /** Above the issuer's own limit, so that its message applies. */
    private static final int KEYS_BYTES_MAX = 1 << 20;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The claim iss of its tokens, exactly. Required for a new issuer.")
    @Nullable
    String url;

    @Option(
            names = "--audience",
            paramLabel = "NAME",
            description =
                    "A value of the claim aud that stands for this cluster. Repeatable, and required for a new issuer.")
    @Nullable
    List<String> audiences;

    @Option(
            names = "--user-claim",
            paramLabel = "CLAIM",
            description =
                    "The claim that names the user, as a name or a JSON pointer. Use oid for Microsoft Entra ID, and a custom claim for Okta. Default: sub.")
    @Nullable
    String userClaim;

    @Option(
            names = "--roles-claim",
            paramLabel = "CLAIM",
            description =
                    "The claim that lists the user's roles, such as groups or /realm_access/roles; '' for none, which is the default.")
    @Nullable
    String rolesClaim;

    @Option(
            names = "--require",
            paramLabel = "CLAIM=VALUE",
            description =
                    "Accept only tokens with this value in a claim, such as email_verified=true. Repeatable; '' for none.")
    @Nullable
    List<String> required;

    @Option(
            names = "--keys-url",
            paramLabel = "URL",
            description = "Fetch the signing keys from this URL instead of using discovery; '' returns to discovery.")
    @Nullable
    String keysUrl;

    @Option(
            names = "--keys-file",
            paramLabel = "FILE",
            description = "Use the public keys in this JWK set, and never contact the provider.")
    @Nullable
    Path keysFile;

    @Option(
            names = "--max-lifetime",
            paramLabel = "TIME",
            description = "Reject tokens that expire later than this. Default: 24h.")
    @Nullable
    Duration lifetimeMax;

    @Option(
            names = "--clock-skew",
            paramLabel = "TIME",
            converter = TimeOrZero.class,
            description = "Accept tokens for this long after their expiry. Default: 60s.")
    @Nullable
    Duration clockSkew;

    /** Other durations must be positive. */
    static final class TimeOrZero implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return text.matches("0(ms|s|m)?") ? Duration.ZERO : Values.duration(text);
        }
    }

    /** @param say receives remarks about the encoding of the keys file */
    Issuer applyTo(String alias, Optional<Issuer> before, Consumer<String> say) {
        if (before.isEmpty() && (url == null || audiences == null)) {
            throw new UsageException("A new issuer needs --url and --audience.");
        }
        if (keysUrl != null && keysFile != null) {
            throw new UsageException("Give either --keys-url or --keys-file.");
        }
        Optional<Issuer> keysFrom = keysUrl == null && keysFile == null ? before : Optional.empty();
        return new Issuer(
                alias,
                url != null ? url : before.orElseThrow().url(),
                audiences != null ? audiences : before.orElseThrow().audiences(),
                userClaim != null
                        ? pointer(userClaim)
                        : before.map(Issuer::userClaim).orElse(Issuer.USER_CLAIM_DEFAULT),
                rolesClaim != null
                        ? pointer(rolesClaim)
                        : before.map(Issuer::rolesClaim).orElse(""),
                required != null
                        ? claims(required)
                        : before.map(Issuer::requiredClaims).orElse(Map.of()),
                keysFrom.map(Issuer::keysUrl).orElse(Objects.requireNonNullElse(keysUrl, "")),
                keysFile != null
                        ? read(keysFile, say)
                        : keysFrom.map(Issuer::keys).orElse(""),
                lifetimeMax != null
                        ? lifetimeMax
                        : before.map(Issuer::lifetimeMax).orElse(Issuer.LIFETIME_MAX_DEFAULT),
                clockSkew != null ? clockSkew : before.map(Issuer::clockSkew).orElse(Issuer.CLOCK_SKEW_DEFAULT));
    }

    /** The name of a top-level claim can be a URL, whose slashes a pointer must escape. */
    static String pointer(String claim) {
        return claim.isEmpty() || claim.startsWith("/")
                ? claim
                : "/" + claim.replace("~", "~0").replace("/", "~1");
    }

    private static Map<String, String> claims(List<String> pairs) {
        Map<String, String> claims = new LinkedHashMap<>();
        for (String pair : pairs.equals(List.of("")) ? List.<String>of() : pairs) {
            int split = pair.indexOf('=');
            if (split < 1 || claims.put(pointer(pair.substring(0, split)), pair.substring(split + 1)) != null) {
                throw new UsageException("--require: '" + pair + "' (expected: CLAIM=VALUE, once for each claim)");
            }
        }
        return claims;
    }

    private static String read(Path file, Consumer<String> say) {
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = InputText.of(raw, say)) {
            String keys = new String(in.readNBytes(KEYS_BYTES_MAX), StandardCharsets.UTF_8).strip();
            if (keys.isEmpty()) {
                throw new UsageException("--keys-file: " + file + " is empty.");
            }
            return keys;
        } catch (IOException e) {
            throw new UsageException("--keys-file: " + file + " (expected: a readable text file)");
        }
    }
}
