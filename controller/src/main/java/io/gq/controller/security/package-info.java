/** Decides the commands that change users, tokens, ACLs, quotas, tenants and the security mode. */
@NullMarked
package io.gq.controller.security;

import org.jspecify.annotations.NullMarked;
