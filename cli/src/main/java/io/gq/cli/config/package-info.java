/** Commands that list and change the settings of running brokers. */
@NullMarked
package io.gq.cli.config;

import org.jspecify.annotations.NullMarked;
