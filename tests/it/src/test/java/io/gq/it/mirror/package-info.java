@NullMarked
package io.gq.it.mirror;

import org.jspecify.annotations.NullMarked;
