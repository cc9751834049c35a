/** Code shared by all commands: connection options, help, input, output and error reporting. */
@NullMarked
package io.gq.cli.support;

import org.jspecify.annotations.NullMarked;
