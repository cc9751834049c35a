/** The Java SDK. Start with {@link io.gq.client.GqClient}. */
@NullMarked
package io.gq.client;

import org.jspecify.annotations.NullMarked;
