/** The enforcement of rate quotas, shared by all listeners. */
@NullMarked
package io.gq.core.quota;

import org.jspecify.annotations.NullMarked;
