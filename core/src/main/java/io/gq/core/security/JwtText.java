package io.gq.core.security;

/** Recognizes a signed JWT by its form, without verifying it. */
public final class JwtText {

    /** Leaves room for other headers within the 32 KB that the listeners accept for a login. */
    public static final int LENGTH_MAX = 30_000;

    private JwtText() {}

    /** Whether the text consists of three parts in Base64url, the first of which starts a JSON object. */
    public static boolean matches(String text) {
        int dots = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.') {
                dots++;
            } else if (c > 'z' || !(Character.isLetterOrDigit(c) || c == '-' || c == '_' || c == '=')) {
                return false;
            }
        }
        return dots == 2 && text.startsWith("e");
    }
}
