package dev.huck.service.http.page;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the {@link MetricsHistory} from the node's start, and serves it as JSON with the program's name and version.
 * No provider creates this resource, because providers are loaded only when the first HTTP client connects.
 */
public final class NodeHistoryResource implements Resource {
    public static final String PATH = "/page/history";

    private static final Logger log = LoggerFactory.getLogger(NodeHistoryResource.class);
    private static final JsonFactory JSON = new JsonFactory();

    private final MetricsHistory history = new MetricsHistory();

    /** The sampler creates its thread at {@link #start}, and ignores a start after {@link #stop}. */
    private final ScheduledThreadPoolExecutor sampler = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread thread = new Thread(task, "huck-metrics-history");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    /** Starts recording. The first sample is taken after a second, because the node is still being constructed. */
    @SuppressWarnings("FutureReturnValueIgnored") // stop() ends the task
    public void start(Supplier<Node> node) {
        sampler.scheduleWithFixedDelay(() -> sample(node), 1, MetricsHistory.INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void sample(Supplier<Node> node) {
        try {
            history.add(System.nanoTime(), node.get().measurements());
        } catch (RuntimeException | OutOfMemoryError e) {
            log.debug("the history of the metrics has a gap", e);
        }
    }

    public void stop() {
        sampler.shutdown();
    }

    @Override
    public Set<String> methods() {
        return Set.of("GET", "OPTIONS");
    }

    @Override
    public boolean changes(String method) {
        return false;
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        Response response = CorsPolicy.preflightOrRefusal(request)
                .orElseGet(() -> Response.of(200, "application/json", historyJson(request.node())));
        return CompletableFuture.completedFuture(CorsPolicy.allow(request, response));
    }

    private String historyJson(Node node) {
        List<Metric> metrics = node.measurements();
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            json.writeStringField("node", node.address());
            for (Metric.Sample build : MetricsHistory.samples(metrics, "huck_build_info")) {
                for (Map.Entry<String, String> label : build.labels().entrySet()) {
                    json.writeStringField(label.getKey(), label.getValue());
                }
            }
            json.writeNumberField("heap_max", MetricsHistory.gauge(metrics, "huck_heap_max_bytes"));
            json.writeNumberField("disk_free", MetricsHistory.gauge(metrics, "huck_disk_free_bytes"));
            writeMemory(metrics, json);
            writePoints(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void writeMemory(List<Metric> metrics, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("memory");
        for (Metric.Sample sample : MetricsHistory.samples(metrics, "huck_memory_bytes")) {
            json.writeStartObject();
            json.writeStringField("group", sample.labels().get("group"));
            json.writeStringField("kind", sample.labels().get("kind"));
            json.writeNumberField("bytes", (long) sample.value());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void writePoints(JsonGenerator json) throws IOException {
        List<MetricsHistory.Point> points = history.points();
        long now = System.nanoTime();
        json.writeArrayFieldStart("points");
        for (MetricsHistory.Point point : points) {
            json.writeStartObject();
            json.writeNumberField("age", TimeUnit.NANOSECONDS.toMillis(now - point.nanoTime()));
            json.writeNumberField("commands", point.commands());
            json.writeNumberField("seconds", point.commandSeconds());
            json.writeNumberField("heap", point.heapBytes());
            json.writeNumberField("disk", point.diskBytes());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
