package io.gq.core.security;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/** Validates the URLs of identity providers. Whoever can alter a provider's responses can log in as any of its users. */
public final class ProviderUrls {

    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    private ProviderUrls() {}

    static boolean isLoopback(URI url) {
        return LOOPBACK.matcher(url.getHost()).matches();
    }

    /**
     * Returns the URL if it uses HTTPS, or HTTP on loopback.
     *
     * @throws io.gq.core.BrokerException INVALID_REQUEST otherwise
     */
    public static URI check(String what, String url) {
        try {
            URI parsed = new URI(url);
            if (parsed.getRawUserInfo() != null) {
                throw SecurityNames.invalid(
                        what, url.replace(parsed.getRawUserInfo(), "..."), "a URL without a user or password");
            }
            if (parsed.getHost() != null
                    && parsed.getRawFragment() == null
                    && parsed.getPort() <= 0xffff
                    && ("https".equals(parsed.getScheme())
                            || ("http".equals(parsed.getScheme()) && isLoopback(parsed)))) {
                return parsed;
            }
        } catch (URISyntaxException e) {
            throw SecurityNames.invalid(what, url, "a valid URL");
        }
        throw SecurityNames.invalid(what, url, "an https URL, or an http URL on loopback");
    }
}
