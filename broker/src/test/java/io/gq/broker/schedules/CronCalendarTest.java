package io.gq.broker.schedules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronCalendarTest {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private final CronCalendar calendar = new CronCalendar();

    private Instant next(String cron, Instant after) {
        return Instant.ofEpochMilli(calendar.nextMs(cron, BERLIN, after.toEpochMilli()));
    }

    @ParameterizedTest
    @CsvSource({
        "@daily, 2026-05-01T10:01:00Z, 2026-05-01T22:00:00Z",
        "@Weekly, 2026-05-01T10:01:00Z, 2026-05-02T22:00:00Z",
        "0 9 * * sun-thu, 2026-05-01T10:01:00Z, 2026-05-03T07:00:00Z",
        "0 9 * * sun-thu, 2026-05-03T10:01:00Z, 2026-05-04T07:00:00Z",
        "0 9 * * FRI-SUN, 2026-05-02T10:01:00Z, 2026-05-03T07:00:00Z",
        "0 */24 * * *, 2026-05-01T10:01:00Z, 2026-05-01T22:00:00Z",
        "*/60 * * * *, 2026-05-01T10:01:00Z, 2026-05-01T11:00:00Z",
        "0 9 */2 * 1, 2026-05-01T10:01:00Z, 2026-05-11T07:00:00Z",
        "0 9 13 * 1, 2026-05-01T10:01:00Z, 2026-05-04T07:00:00Z",
        "0 9 1 * */2, 2026-05-01T10:01:00Z, 2026-08-01T07:00:00Z",
        "*/5 * * * *, 2026-05-01T10:01:00Z, 2026-05-01T10:05:00Z",
        "0 3 * * *, 2026-05-01T10:01:00Z, 2026-05-02T01:00:00Z",
        "0 3 * * 1-5, 2026-05-01T10:01:00Z, 2026-05-04T01:00:00Z",
        "0 0 29 2 *, 2026-05-01T10:01:00Z, 2028-02-28T23:00:00Z",
        "0 3 * * *, 2026-05-02T01:00:00Z, 2026-05-03T01:00:00Z",
    })
    void shouldFindTheNextTime(String cron, Instant after, Instant expected) {
        assertThat(next(cron, after)).isEqualTo(expected);
    }

    @Test
    void shouldComeRightAfterAGapOfTheClocks() {
        Instant gap = Instant.parse("2027-03-28T01:00:00Z"); // 02:00 is 03:00
        Instant first = next("30 2 * * *", Instant.parse("2027-03-27T12:00:00Z"));
        assertThat(first).isEqualTo(gap);
        assertThat(next("30 2 * * *", first)).isEqualTo(Instant.parse("2027-03-29T00:30:00Z"));
    }

    @Test
    void shouldComeOnceWhereTheClocksRepeatAnHour() {
        Instant first = next("30 2 * * *", Instant.parse("2026-10-24T12:00:00Z"));
        assertThat(first).isEqualTo(Instant.parse("2026-10-25T00:30:00Z"));
        assertThat(next("30 2 * * *", first)).isEqualTo(Instant.parse("2026-10-26T01:30:00Z"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "* * * *", "61 * * * *", "0 3 * * * *", "every day", "@reboot", "*/0 * * * *", "1- * * * *"})
    void shouldRefuseWhatIsNoExpression(String cron) {
        assertThatThrownBy(() -> next(cron, Instant.EPOCH))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cron: '" + cron + "'")
                .hasMessageContaining("expected: minute, hour");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0,30 2 * * * | 00:00 00:30",
                "0 1-3 * * * | 23:00 00:00 02:00",
                "30 2 * * * | 00:30",
                "*/30 2 * * * | 00:00 00:30 01:00 01:30",
                "@hourly | 23:00 00:00 01:00 02:00"
            })
    void shouldRepeatOnlyWildcardTimesWhenClocksGoBackAndFiringsAreLate(String cron, String utcTimes) {
        List<String> fired = Stream.iterate(
                        next(cron, Instant.parse("2027-10-30T22:30:00Z")),
                        Instant.parse("2027-10-31T02:30:00Z")::isAfter,
                        due -> next(cron, due.plusMillis(1_500)))
                .map(due -> due.atOffset(ZoneOffset.UTC).toLocalTime().toString())
                .toList();

        assertThat(String.join(" ", fired)).isEqualTo(utcTimes);
    }

    @Test
    void shouldRejectADateThatDoesNotExist() {
        assertThatThrownBy(() -> next("0 0 30 2 *", Instant.EPOCH)).hasMessageContaining("a date that exists");
    }

    @Test
    void shouldAcceptNewSyntaxOnlyOnceEveryBrokerKnowsIt() {
        assertThatThrownBy(() -> calendar.acceptedBy(() -> 2).nextMs("@daily", BERLIN, 0))
                .hasMessageContaining("finalize-upgrade");
        assertThat(calendar.acceptedBy(() -> 3).nextMs("@daily", BERLIN, 0))
                .isEqualTo(calendar.acceptedBy(() -> 2).nextMs("0 0 * * *", BERLIN, 0));
    }
}
