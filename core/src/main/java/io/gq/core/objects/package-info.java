/** The contract of an object store, which backups and tiered topics share. */
@NullMarked
package io.gq.core.objects;

import org.jspecify.annotations.NullMarked;
