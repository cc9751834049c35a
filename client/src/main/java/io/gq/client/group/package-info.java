/** Administration of consumer groups: members, assignments and committed offsets. */
@NullMarked
package io.gq.client.group;

import org.jspecify.annotations.NullMarked;
