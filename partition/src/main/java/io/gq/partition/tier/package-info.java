/** The objects that hold the history of a tiered partition, and the cache through which they are read. */
@NullMarked
package io.gq.partition.tier;

import org.jspecify.annotations.NullMarked;
