/** Commands that inspect, repair and upgrade a cluster. */
@NullMarked
package io.gq.cli.cluster;

import org.jspecify.annotations.NullMarked;
