/** Background jobs for Spring Boot: {@link io.gq.spring.JobTemplate} enqueues them, and {@link io.gq.spring.JobHandler} methods run them. */
@NullMarked
package io.gq.spring;

import org.jspecify.annotations.NullMarked;
