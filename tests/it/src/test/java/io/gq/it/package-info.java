/** Integration tests on real brokers. */
@NullMarked
package io.gq.it;

import org.jspecify.annotations.NullMarked;
