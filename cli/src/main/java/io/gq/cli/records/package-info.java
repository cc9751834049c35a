/** The {@code produce} and {@code consume} commands and their record formats. */
@NullMarked
package io.gq.cli.records;

import org.jspecify.annotations.NullMarked;
