package io.gq.simulation.network;

import io.gq.broker.peer.Connector;
import io.gq.proto.v1.Endpoint;
import io.gq.simulation.world.SimulatedProcess;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The process that opens connections, as a broker's {@link Connector}.
 *
 * @param callbacks runs the callbacks of calls
 * @param certificate what it presents to listeners with TLS
 */
public record Caller(SimulatedProcess process, Host host, Executor callbacks, Optional<X509Certificate> certificate)
        implements Connector {

    @Override
    public ManagedChannel connect(Endpoint endpoint) {
        return new SimulatedChannel(this, host.network().host(endpoint.getHost()), endpoint.getPort());
    }

    @Override
    public Deadline deadline(long timeoutMs) {
        return Deadline.after(timeoutMs, TimeUnit.MILLISECONDS, new Deadline.Ticker() {
            @Override
            public long nanoTime() {
                return process.world().nowNanos();
            }
        });
    }
}
