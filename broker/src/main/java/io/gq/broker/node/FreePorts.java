package io.gq.broker.node;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.grpc.GrpcFrontDoor;
import io.gq.core.BrokerException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Whether a node can listen where it should, asked before it does anything else. */
final class FreePorts {

    private FreePorts() {}

    /** @throws BrokerException ADDRESS_IN_USE or INVALID_CONFIG for the first listener that cannot be */
    static void require(BrokerConfig config) {
        for (Listener listener : config.listeners()) {
            if (listener.name().equals(Listener.HTTP) && !config.http().enabled()) {
                continue;
            }
            InetSocketAddress address = new InetSocketAddress(
                    listener.bind().host(), listener.bind().port());
            if (address.isUnresolved()) {
                continue; // who opens the listener says it better
            }
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true); // connections of the broker before may still be fading
                socket.bind(address);
            } catch (IOException e) {
                throw GrpcFrontDoor.bindFailure(listener, e);
            }
        }
    }
}
