package io.gq.partition.tier;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an extent within its partition. Every upload has a new one, so no object is ever overwritten.
 *
 * @param term of the leader that uploaded it
 */
public record ExtentName(long firstOffset, long term, long nonce) {

    private static final Pattern FORMAT = Pattern.compile("(\\d{19})-(\\d{1,19})-([0-9a-f]{16})");

    /** Returns empty if the text is not the name of an extent. */
    public static Optional<ExtentName> parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ExtentName(
                    Long.parseLong(parts.group(1)),
                    Long.parseLong(parts.group(2)),
                    HexFormat.fromHexDigitsToLong(parts.group(3))));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    public Encoder encode(Encoder out) {
        return out.i64(firstOffset).i64(term).i64(nonce);
    }

    public static ExtentName decode(Decoder in) {
        return new ExtentName(in.i64(), in.i64(), in.i64());
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%019d-%d-%016x", firstOffset, term, nonce);
    }
}
