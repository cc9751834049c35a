/** The security model: users, credentials, Kafka's ACLs, and the services through which listeners authenticate and authorize. */
@NullMarked
package io.gq.core.security;

import org.jspecify.annotations.NullMarked;
