/** What the features of a broker are built from: its threads, clocks and shared state. */
@NullMarked
package io.gq.broker.node;

import org.jspecify.annotations.NullMarked;
