/** The REST API on a cluster of broker processes. */
@NullMarked
package io.gq.features.rest;

import org.jspecify.annotations.NullMarked;
