/** Lists, cancels and delivers delayed records, and manages schedules. */
@NullMarked
package io.gq.client.schedule;

import org.jspecify.annotations.NullMarked;
