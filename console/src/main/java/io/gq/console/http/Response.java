package io.gq.console.http;

/** A response with an explicit status. A handler's other results are sent with 200, and null with 204. */
public record Response(int status, Object body) {

    public static Response created(boolean created, Object body) {
        return new Response(created ? 201 : 200, body);
    }
}
