/** The command that writes backups. */
@NullMarked
package io.gq.cli.backup;

import org.jspecify.annotations.NullMarked;
