package dev.huck.metrics;

import dev.huck.json.CallObserver.Report;
import dev.huck.json.Calls;
import dev.huck.raft.api.HuckException;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes each call of a typed service an observation named {@code huck.call}. With a tracer, the call is then a span in
 * the caller's trace:
 *
 * <pre>{@code
 * Bank bank = HuckObservations.observe(client.as(Bank.class), registry);
 * }</pre>
 *
 * <p>The keys {@code huck.service}, {@code huck.method}, {@code huck.kind} and {@code huck.outcome} have a low
 * cardinality. The others hold the call's {@link Report}: {@code huck.queue.ms}, {@code huck.commit.ms} for a write or
 * {@code huck.read.ms} for a read, {@code huck.retries} and {@code huck.retry.reason}.
 */
public final class HuckObservations {
    private static final String OUTCOME = "huck.outcome";

    private HuckObservations() {}

    /**
     * Returns a view of a proxy whose calls are observed, as are those of the views that {@link Calls} derives from it.
     *
     * @param proxy the proxy of a typed service, or a view of it
     * @param registry its current observation on the calling thread becomes the parent of a call
     * @param <T> the service's interface
     * @return the view, which shares the proxy's session and order
     * @throws IllegalArgumentException if the object is neither a proxy nor a view
     */
    public static <T> T observe(T proxy, ObservationRegistry registry) {
        Objects.requireNonNull(registry, "registry");
        return Calls.withObserver(proxy, (service, method, isWrite) -> {
            if (registry.isNoop()) {
                return report -> {};
            }
            Observation observation = Observation.createNotStarted("huck.call", registry)
                    .contextualName(service.getSimpleName() + "." + method)
                    .lowCardinalityKeyValue("huck.service", service.getSimpleName())
                    .lowCardinalityKeyValue("huck.method", method)
                    .lowCardinalityKeyValue("huck.kind", isWrite ? "write" : "read")
                    .lowCardinalityKeyValue(OUTCOME, "pending")
                    .start();
            return report -> stop(observation, isWrite, report);
        });
    }

    private static void stop(Observation observation, boolean isWrite, Report report) {
        Throwable failure = report.failure();
        observation
                .lowCardinalityKeyValue(OUTCOME, outcome(failure))
                .highCardinalityKeyValue("huck.queue.ms", millis(report.queueTime()))
                .highCardinalityKeyValue(isWrite ? "huck.commit.ms" : "huck.read.ms", millis(report.replyTime()))
                .highCardinalityKeyValue("huck.retries", String.valueOf(report.retries()));
        if (report.retries() > 0) {
            observation.highCardinalityKeyValue("huck.retry.reason", report.retryReason());
        }
        if (failure != null) {
            observation.error(failure);
        }
        observation.stop();
    }

    private static String outcome(@Nullable Throwable failure) {
        if (failure instanceof HuckException.OutcomeUnknown) {
            return "unknown";
        }
        if (failure instanceof HuckException.Busy) {
            return "busy";
        }
        return failure == null ? "success" : "error";
    }

    private static String millis(Duration time) {
        return BigDecimal.valueOf(time.toNanos() / 1000, 3).toPlainString();
    }
}
