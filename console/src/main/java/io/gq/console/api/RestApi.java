package io.gq.console.api;

import io.gq.console.http.Routes;
import io.gq.core.service.Principal;
import io.gq.gateway.Gateway;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.records.BulkWriter;
import io.gq.gateway.records.RecordWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The API's routes, and the calls that it serves for other brokers. A second instance of every resource serves the dry runs. */
public record RestApi(Routes routes, Cluster cluster, Cluster dryRuns) {

    /** Defines the API's own calls in both gateways. */
    public static RestApi create(Gateway gateway, Gateway dryRuns) {
        Map<String, Routes.Handler> dryHandlers = new HashMap<>();
        routes(dryRuns).all().forEach(route -> dryHandlers.put(route.method() + route.path(), route.handler()));
        Routes routes = routes(gateway);
        routes.wrap(route -> {
            Routes.Handler dry = Objects.requireNonNull(dryHandlers.get(route.method() + route.path()));
            return request -> (request.principal().origin().dryRun() ? dry : route.handler()).handle(request);
        });
        return new RestApi(routes, gateway.cluster(), dryRuns.cluster());
    }

    /** Returns the instance that serves a forwarded call of this principal. */
    public Cluster cluster(Principal caller) {
        return caller.origin().dryRun() ? dryRuns : cluster;
    }

    private static Routes routes(Gateway gateway) {
        Cluster cluster = gateway.cluster();
        Routes routes = new Routes();
        Logs logs = new Logs(cluster);
        RecordScanner scanner = new RecordScanner(cluster);
        RecordWriter writer = gateway.writer();
        Coordinators coordinators = new Coordinators(cluster);
        QueueChanges changes = new QueueChanges(cluster);
        Operations operations = new Operations(cluster);
        ClusterResource overview = new ClusterResource(cluster);
        QueuesResource queues = new QueuesResource(cluster);
        RatesResource rates = new RatesResource(cluster);
        RecordsResource records = new RecordsResource(cluster, logs, scanner, writer);

        // Routes are matched in order, so those of workers and producers come first.
        new LeasesResource(cluster, gateway.leases()).register(routes);
        new StepsResource(cluster).register(routes);
        BulkWriter bulk = gateway.bulk();
        EnqueueResource enqueue = new EnqueueResource(cluster, writer, bulk, new TypeConflicts(cluster));
        enqueue.register(routes);
        new ConsumersResource(cluster, new Membership(cluster, coordinators), logs, scanner).register(routes);
        new ProduceResource(cluster, bulk).register(routes);
        JobsResource jobs = new JobsResource(cluster, changes);
        jobs.register(routes);
        new JobBatchesResource(cluster, enqueue, jobs).register(routes);
        records.register(routes);
        new SessionResource(cluster).register(routes);
        overview.register(routes);
        rates.register(routes);
        operations.register(routes);
        new EventsResource(cluster, overview, rates, records).register(routes);
        new TopicsResource(cluster, logs).register(routes);
        new TruncationResource(cluster, logs).register(routes);
        new ReadersResource(cluster, queues).register(routes);
        new FlowsResource(cluster).register(routes);
        new HalfMessagesResource(cluster).register(routes);
        new PartitionsResource(cluster, operations).register(routes);
        new GroupsResource(cluster, coordinators, logs, scanner).register(routes);
        new OffsetResets(cluster, coordinators, logs).register(routes);
        new TransactionsResource(cluster, coordinators).register(routes);
        queues.register(routes);
        new RoutesResource(cluster).register(routes);
        new ExchangesResource(cluster).register(routes);
        WorkersResource workers = new WorkersResource(cluster);
        workers.register(routes);
        new DeadLettersResource(cluster).register(routes);
        new BulkResource(cluster, logs, changes, operations).register(routes);
        new ScheduleLists(cluster).register(routes);
        new SchedulesResource(cluster).register(routes);
        new NamedSchedules(cluster).register(routes);
        new DefinitionsResource(cluster).register(routes);
        new SettingsResource(cluster.backend().config()).register(routes);
        new MovesResource(cluster).register(routes);
        new ScalingResource(cluster).register(routes);
        new UsersResource(cluster).register(routes);
        new AclsResource(cluster).register(routes);
        new IssuersResource(cluster).register(routes);
        new LimitsResource(cluster).register(routes);
        new ActivityResource(cluster).register(routes);
        new DoctorResource(cluster, workers).register(routes);
        new MaintenanceResource(cluster, operations).register(routes);
        routes.wrap(
                new MetadataCheck(
                        () -> cluster.onWorker(cluster.local().cluster().confirmMetadata()),
                        cluster::requireConfirmedMetadata)::guard);
        return routes;
    }
}
