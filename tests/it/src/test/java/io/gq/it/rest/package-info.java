/** The REST API on a cluster of broker processes. */
@NullMarked
package io.gq.it.rest;

import org.jspecify.annotations.NullMarked;
