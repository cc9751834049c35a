/** AMQP's messages, field tables and errors. */
@NullMarked
package io.gq.amqp.model;

import org.jspecify.annotations.NullMarked;
