/** Requests, responses, JSON and errors of the REST API, independent of the HTTP library. */
@NullMarked
package io.gq.console.http;

import org.jspecify.annotations.NullMarked;
