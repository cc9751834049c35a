/** The admin APIs for topics, settings, storage and replica assignments. */
@NullMarked
package io.gq.kafka.admin;

import org.jspecify.annotations.NullMarked;
