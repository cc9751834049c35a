package io.gq.simulation.jvm;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * This static method is called in place of the method with the same name and parameters in each of the types. For an instance method, it
 * takes the receiver as an additional first parameter.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
@interface Replaces {
    Class<?>[] value();
}
