/** The APIs of transactional producers, and those that inspect and abort their transactions. */
@NullMarked
package io.gq.kafka.transaction;

import org.jspecify.annotations.NullMarked;
