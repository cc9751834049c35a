/** Jobs: queue records with an identity, a status and a result. Execution is at-least-once. */
@NullMarked
package io.gq.client.jobs;

import org.jspecify.annotations.NullMarked;
