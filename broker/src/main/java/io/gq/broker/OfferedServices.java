package io.gq.broker;

import io.gq.broker.admin.Operators;
import io.gq.broker.host.HostedPartitions;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.ConfigService;
import io.gq.core.service.ExchangeService;
import io.gq.core.service.Services;
import io.grpc.BindableService;
import java.util.List;

/**
 * What the listeners are given. A broker has two instances: the real one, and one for dry runs that cannot change anything.
 *
 * @param endpoints of gRPC, except the one for records
 */
record OfferedServices(
        Services services,
        SecurityServices security,
        Operators operators,
        ConfigService config,
        ExchangeService exchanges,
        HostedPartitions hosted,
        List<BindableService> endpoints) {}
