/** The vocabulary of half messages, shared by brokers and the SDK. */
@NullMarked
package io.gq.core.half;

import org.jspecify.annotations.NullMarked;
