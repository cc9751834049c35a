/** Where backups are stored: a directory or an S3 bucket, behind one interface. */
@NullMarked
package io.gq.cli.store;

import org.jspecify.annotations.NullMarked;
