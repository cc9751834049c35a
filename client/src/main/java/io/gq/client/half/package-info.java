/** Half messages: records that become visible if and only if a local transaction commits. */
@NullMarked
package io.gq.client.half;

import org.jspecify.annotations.NullMarked;
