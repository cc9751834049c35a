/** Delayed and recurring records: listing, changing and cancelling them, and the cron calendar. */
@NullMarked
package io.gq.broker.schedules;

import org.jspecify.annotations.NullMarked;
