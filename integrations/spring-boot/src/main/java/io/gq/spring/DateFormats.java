package io.gq.spring;

import java.text.DateFormat;
import java.text.ParseException;
import java.util.Date;

/** Recognizes a mapper's date format that would change a date. Jackson reads epoch milliseconds instead, whatever its format is. */
final class DateFormats {

    /** 2027-01-02T15:04:05.678Z, in which no field is zero. */
    private static final long PROBE_MS = 1_798_902_245_678L;

    private DateFormats() {}

    @SuppressWarnings("JavaUtilDate") // these formats apply only to that class
    static boolean rounds(DateFormat shared) {
        DateFormat format = (DateFormat) shared.clone();
        try {
            return format.parse(format.format(new Date(PROBE_MS))).getTime() != PROBE_MS;
        } catch (ParseException e) {
            return true;
        }
    }
}
