/** The resources of the REST API. Their records are the schemas of {@code openapi.yaml}. */
@NullMarked
package io.gq.console.api;

import org.jspecify.annotations.NullMarked;
