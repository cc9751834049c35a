/** Writes records through their leaders, and shows stored ones. */
@NullMarked
package io.gq.gateway.records;

import org.jspecify.annotations.NullMarked;
