/** OpenTelemetry tracing for the Java SDK. */
@NullMarked
package io.gq.opentelemetry;

import org.jspecify.annotations.NullMarked;
