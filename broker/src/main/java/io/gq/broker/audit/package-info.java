/** The audit log. */
@NullMarked
package io.gq.broker.audit;

import org.jspecify.annotations.NullMarked;
