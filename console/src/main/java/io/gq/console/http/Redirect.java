package io.gq.console.http;

/** A handler's result that is sent with the status 303. */
public record Redirect(String location) {}
