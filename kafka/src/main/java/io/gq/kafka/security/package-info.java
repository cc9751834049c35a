/** SASL logins, and the APIs that manage ACLs, SCRAM credentials and quotas. */
@NullMarked
package io.gq.kafka.security;

import org.jspecify.annotations.NullMarked;
