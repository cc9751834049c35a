/** The part of {@code admin} that other packages of the SDK share. Not for users: anything here may change. */
@NullMarked
package io.gq.client.admin.internal;

import org.jspecify.annotations.NullMarked;
