/**
 * Dead letters. The source partition's ledger records which letters are dead, and the dead-letter topic holds their content. Every step that
 * spans the two can be repeated, so a new leader continues from the ledger alone.
 */
@NullMarked
package io.gq.broker.letters;

import org.jspecify.annotations.NullMarked;
