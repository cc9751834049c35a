/** Verifies the JWTs of identity providers, and keeps their signing keys current. */
@NullMarked
package io.gq.broker.security.oidc;

import org.jspecify.annotations.NullMarked;
