/** The programs that the Helm chart runs beside the brokers; see docs/internals/design/kubernetes.md. */
@NullMarked
package io.gq.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
