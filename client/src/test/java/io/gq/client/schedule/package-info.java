@NullMarked
package io.gq.client.schedule;

import org.jspecify.annotations.NullMarked;
