/** The HTTP listener: health checks, metrics, the REST API and the web console's files. */
@NullMarked
package io.gq.console;

import org.jspecify.annotations.NullMarked;
