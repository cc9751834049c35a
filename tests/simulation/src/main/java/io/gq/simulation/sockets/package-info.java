/** Netty's event loops and sockets, in a simulated process and over simulated links. */
@NullMarked
package io.gq.simulation.sockets;

import org.jspecify.annotations.NullMarked;
