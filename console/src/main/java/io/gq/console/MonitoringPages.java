package io.gq.console;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.core.service.HealthReport;
import io.gq.core.service.HealthView;
import io.vertx.core.http.HttpServerRequest;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The health checks and metrics, which {@code http.api} does not restrict. */
public final class MonitoringPages {

    private static final Logger LOG = LoggerFactory.getLogger(MonitoringPages.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Page(int status, String type, String body) {}

    private final Map<String, Supplier<Page>> pages = new TreeMap<>();
    private final Executor executor;

    /**
     * @param executor separate from the API's, so that a busy API does not delay a probe
     * @param metrics pages in the Prometheus text format, by path
     */
    public MonitoringPages(Executor executor, HealthView health, Map<String, Supplier<String>> metrics) {
        this.executor = executor;
        pages.put("/health/live", () -> health("live", HealthReport.of(health.notLiveReasons())));
        pages.put("/health/ready", () -> health("ready", health.readiness()));
        metrics.forEach((path, text) ->
                pages.put(path, () -> new Page(200, "text/plain; version=0.0.4; charset=utf-8", text.get())));
    }

    boolean has(String path) {
        return pages.containsKey(path);
    }

    void handle(HttpServerRequest request, String path) {
        executor.execute(() -> {
            Page page = AccessPolicy.reads(request)
                    ? get(path)
                    : error(405, "method: " + request.method() + " (expected: GET or HEAD)");
            request.response()
                    .setStatusCode(page.status())
                    .putHeader("Content-Type", page.type())
                    .end(page.body());
        });
    }

    private Page get(String path) {
        Supplier<Page> page = pages.get(path);
        if (page == null) {
            return error(404, "path: " + path + " (expected: one of " + String.join(", ", pages.keySet()) + ")");
        }
        try {
            return page.get();
        } catch (RuntimeException e) {
            LOG.error("http page failed path={}", path, e);
            return error(500, "request for " + path + " failed: " + e);
        }
    }

    private static Page health(String state, HealthReport report) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (!report.degraded().isEmpty()) {
            body.put("degraded", report.degraded());
        }
        if (!report.passes()) {
            body.put("reasons", report.reasons());
        }
        body.put("status", report.passes() ? state : "not " + state);
        return json(report.passes() ? 200 : 503, body);
    }

    private static Page error(int status, String message) {
        return json(status, Map.of("error", message));
    }

    private static Page json(int status, Map<String, ?> body) {
        try {
            return new Page(status, "application/json; charset=utf-8", JSON.writeValueAsString(body) + "\n");
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
