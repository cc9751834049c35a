package io.gq.amqp.net;

import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.MessageProperties;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A method with its content.
 *
 * @param content null unless the method publishes a message
 * @param rejection why the content was discarded, if it was
 * @param heapBytes what it is charged until it is done
 */
record Command(
        Method method, @Nullable Content content, @Nullable AmqpException rejection, long heapBytes) {

    record Content(MessageProperties properties, ByteBuffer body) {}
}
