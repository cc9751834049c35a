/** The Raft test: Raft servers without brokers, whose groups replicate a ledger. */
@NullMarked
package io.gq.simulation.ledger;

import org.jspecify.annotations.NullMarked;
