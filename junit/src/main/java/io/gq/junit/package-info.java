/** An embedded broker for JUnit tests: {@link io.gq.junit.GqExtension} injects one into each test that declares the parameter. */
@NullMarked
package io.gq.junit;

import org.jspecify.annotations.NullMarked;
