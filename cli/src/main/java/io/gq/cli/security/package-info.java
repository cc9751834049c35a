/** The commands for users, tokens, ACLs and the security mode. */
@NullMarked
package io.gq.cli.security;

import org.jspecify.annotations.NullMarked;
