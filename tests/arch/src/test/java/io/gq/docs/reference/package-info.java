/** Generates the pages in {@code docs/reference} from the code, and checks the help that they are built from. */
@NullMarked
package io.gq.docs.reference;

import org.jspecify.annotations.NullMarked;
