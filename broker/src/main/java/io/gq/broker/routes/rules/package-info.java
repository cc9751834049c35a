/** The condition language of content routes: its parser and its evaluation. */
@NullMarked
package io.gq.broker.routes.rules;

import org.jspecify.annotations.NullMarked;
