/** The commands that import and mirror topics from another cluster, and promote the copies. */
@NullMarked
package io.gq.cli.mirror;

import org.jspecify.annotations.NullMarked;
