/** Commands that create, inspect, change and delete topics. */
@NullMarked
package io.gq.cli.topic;

import org.jspecify.annotations.NullMarked;
