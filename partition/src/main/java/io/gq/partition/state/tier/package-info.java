/** The replicated catalogue of the objects of a tiered partition. */
@NullMarked
package io.gq.partition.state.tier;

import org.jspecify.annotations.NullMarked;
