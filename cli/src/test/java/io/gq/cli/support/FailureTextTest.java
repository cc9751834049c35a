package io.gq.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureTextTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SMTP 550|SMTP 550",
                "KeyError: 1~Traceback (most recent call last):~  File a~OtherError: 2|KeyError: 1",
                "Traceback (most recent call last):~  File a~    f()~smtp.Refused: no~second line|smtp.Refused: no",
                "exit code 1: log~Traceback (most recent call last):~  File a~A: 1~~During handling~Traceback (most recent call last):~  File b~B: 2|exit code 1: B: 2",
                "exit code 1: /a.js:1~throw e~^~~TypeError: boom~    at f (a.js:1)~~Node.js v20|exit code 1: TypeError: boom",
                "exit code 65: 1~2~DISKFULL|exit code 65: DISKFULL",
                "java.io.IOException: full~\tat A.b(A.java:1)|java.io.IOException: full",
                "exit code 1|exit code 1",
                "~|''"
            })
    void shouldFindTheLineThatNamesTheError(String cause, String expected) {
        assertThat(FailureText.summary(cause.replace('~', '\n'))).isEqualTo(expected);
    }

    @Test
    void shouldShortenALongLineBetweenCharacters() {
        assertThat(FailureText.summary("x" + "😀".repeat(2_000))).isEqualTo("x" + "😀".repeat(59) + "...");
    }
}
