/**
 * What a partition needs only at feature level 2: the formats and fixed windows of version 0.2.0, which its replicas must reproduce exactly
 * while they run beside that version. Nothing here is used once the partition has applied its first level-3 command and migrated.
 */
@NullMarked
package io.gq.partition.state.level2;

import org.jspecify.annotations.NullMarked;
