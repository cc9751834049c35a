package io.gq.console.http;

import io.gq.core.BrokerException;
import org.jspecify.annotations.Nullable;

/** A user and a password, or a token. */
public record Credentials(
        @Nullable String user,
        @Nullable String password,
        @Nullable String token) {

    /** A parser's message quotes the text that it rejects, so this one says nothing about the body. */
    public static Credentials of(Request request) {
        Credentials given;
        try {
            given = request.body(Credentials.class);
        } catch (BrokerException e) {
            given = new Credentials(null, null, null);
        }
        boolean password = given.user != null && given.password != null && given.token == null;
        boolean token = given.user == null && given.password == null && given.token != null;
        Inputs.check(password || token, "The body must be a JSON object with either user and password, or token.");
        return given;
    }

    @Override
    public String toString() {
        return "Credentials";
    }
}
