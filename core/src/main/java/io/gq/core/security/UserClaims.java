package io.gq.core.security;

import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes the providers whose claim {@code sub} differs between a person's ID token and their access tokens. */
public final class UserClaims {

    private static final Pattern ENTRA = Pattern.compile(
            "(?i)login\\.microsoftonline\\.(com|us)|login\\.partner\\.microsoftonline\\.cn|sts\\.windows\\.net|.+\\.ciamlogin\\.com");
    private static final Pattern OKTA = Pattern.compile("(?i).+\\.(okta|oktapreview|okta-emea|okta-gov)\\.com");

    /** Identifies Okta's authorization servers under a custom domain. */
    private static final Pattern OKTA_PATH = Pattern.compile("/oauth2/(default|aus[0-9A-Za-z]{17})");

    private UserClaims() {}

    /** Returns a warning if the issuer is known to give one person two principals. */
    public static Optional<String> warning(Issuer issuer) {
        return issuer.userClaim().equals(Issuer.USER_CLAIM_DEFAULT)
                ? remedy(URI.create(issuer.url()))
                        .map(remedy ->
                                "With this provider, the claim sub gives a person one principal in the console and another"
                                        + " with an access token, so a denying ACL blocks only one of them. " + remedy)
                : Optional.empty();
    }

    private static Optional<String> remedy(URI url) {
        String host = String.valueOf(url.getHost());
        if (ENTRA.matcher(host).matches()) {
            return Optional.of("Set the user claim to oid.");
        }
        return OKTA.matcher(host).matches()
                        || OKTA_PATH.matcher(String.valueOf(url.getPath())).matches()
                ? Optional.of("Add a custom claim to both kinds of token, and make it the user claim.")
                : Optional.empty();
    }
}
