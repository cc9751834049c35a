/** The metadata of content routes, which copy records from one topic to others. */
@NullMarked
package io.gq.core.route;

import org.jspecify.annotations.NullMarked;
