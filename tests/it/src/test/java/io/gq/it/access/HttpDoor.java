package io.gq.it.access;

import static io.gq.it.access.Vault.VAULT;

import io.gq.console.api.RestApi;
import io.gq.console.http.Routes;
import io.gq.gateway.Gateway;
import io.gq.gateway.cluster.Backend;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every route of the REST API. */
record HttpDoor(Vault vault, int node) implements Door {

    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");
    private static final Pattern PLANNED = Pattern.compile(
            "POST /(queues/\\{queue}/(redrive|discard|purge|cancel|run-now)|.*balance|brokers/.*|.*/(truncate|recover))");

    private String pathValue(String parameter) {
        return switch (parameter) {
            case "broker" -> "2";
            case "partition", "offset" -> "0";
            case "operation" -> vault.operation();
            case "lease" -> vault.lease();
            case "token" -> vault.adminToken().split("_", 3)[1];
            default -> VAULT;
        };
    }

    /** What validation requires before a request reaches the authorizer. */
    private String body(Routes.Route route) {
        return switch (name(route)) {
            case "POST /queues/{queue}/leases" -> "{'worker':'w'}";
            case "POST /queues/{queue}/leases/{lease}/fail" -> "{'cause':'c'}";
            case "POST /queues/{queue}/enqueue" -> "{'items':[{}]}";
            case "POST /queues/{queue}/settlements" ->
                "{'items':[{'lease':'" + pathValue("lease") + "','complete':{}}]}";
            case "POST /queues/{queue}/steps" -> "{'items':[{'lease':'" + pathValue("lease") + "','name':'s'}]}";
            case "POST /queues/{queue}/jobs/{job}/signal" -> "{'name':'s'}";
            case "POST /groups/{group}/offsets" -> vault.offsetReset();
            case "POST /definitions/apply" -> "{'topics':[{'name':'defined'}]}";
            case "PATCH /routes/{route}" -> "{'paused':true}";
            case "POST /routes" -> "{'name':'r','source':'vault','default_target':'other','dry_run':true}";
            case "PUT /routes/{route}" -> "{'default_target':'other','dry_run':true}";
            case "POST /topics/{topic}/produce" -> "{'items':[{}]}";
            case "POST /groups/{group}/poll" -> "{'member':'m','topics':['vault']}";
            case "POST /groups/{group}/leave" -> "{'member':'m'}";
            case "POST /exchanges" -> "{'name':'vault','type':'direct'}";
            case "POST /bindings", "POST /bindings/delete" -> "{'source':'vault','queue':'vault'}";
            case "POST /users" -> "{'name':'intruder'}";
            case "PUT /users/{user}/password" -> "{'generate_password':true}";
            case "POST /tokens" -> "{'owner':'vault'}";
            case "POST /acls", "POST /acls/delete" ->
                "{'items':[{'principal':'User:vault','operation':'read','resource_type':'topic','name':'vault'}]}";
            case "PATCH /quotas" -> "{'user':'vault','unset':['request_rate']}";
            case "PUT /security-mode" -> "{'mode':'open'}";
            case "PUT /issuers/{issuer}" ->
                "{'url':'http://127.0.0.1:" + vault.broker(node).ports().http() + "','audiences':['gq']}";
            case "POST /check-token" -> "{'token':'e.e.e'}";
            case "PATCH /topics/{topic}" -> "{'set':{'retention_ms':'60000'}}";
            case "PUT /topics/{topic}/schedules/{schedule}" -> "{'every_ms':60000,'job':{'payload':'p'}}";
            case "PUT /topics/{topic}/partitions/{partition}/replicas" -> "{'replicas':[1,2]}";
            case "PUT /topics/{topic}/replicas" -> "{'count':2}";
            default -> {
                if (route.path().contains("/half-messages/")) {
                    yield "{'group':'vault','id':'vault'}";
                }
                yield PLANNED.matcher(name(route)).matches() ? "{'dry_run':true}" : "";
            }
        };
    }

    @Override
    public List<Call> calls() {
        // Defining the routes uses no service.
        Backend none = new Backend(
                null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null);
        Routes routes =
                RestApi.create(Gateway.of(none), Gateway.forDryRuns(none)).routes();
        return routes.all().stream()
                .map(route -> new Call(name(route), "", token -> send(route, token)))
                .toList();
    }

    private static String name(Routes.Route route) {
        return route.method() + " " + route.path();
    }

    private Reply send(Routes.Route route, String token) {
        String path = PARAMETER.matcher(route.path()).replaceAll(name -> pathValue(name.group(1)));
        HttpResponse<Stream<String>> response = vault.stream(node, token, route.method(), path, body(route));
        Verdict verdict = switch (response.statusCode()) {
            case 401 -> Verdict.UNAUTHENTICATED;
            case 403 -> Verdict.DENIED;
            // The broker does not reveal whether another user's operation or token exists.
            case 404 -> route.path().matches("/(operations|tokens)/.*") ? Verdict.DENIED : Verdict.NOT_DENIED;
            default -> Verdict.NOT_DENIED;
        };
        // A JSON body is one line, and the first event of a stream ends with its fourth.
        try (Stream<String> lines = response.body()) {
            return new Reply(
                    verdict, response.statusCode() + " " + lines.limit(4).collect(Collectors.joining()));
        }
    }
}
