package dev.huck.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import brave.Tracing;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import dev.huck.json.Calls;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Brave records the spans, and the test answers the attempts of the writes. */
@Timeout(60)
class HuckObservationsTest {
    public interface Bank {
        @Write
        CompletableFuture<Long> pay(long amount);

        @Read
        long balance(String account);
    }

    private final BlockingQueue<MutableSpan> spans = new LinkedBlockingQueue<>();
    private final BlockingQueue<CompletableFuture<Result>> writes = new LinkedBlockingQueue<>();
    private final Tracing tracing = Tracing.newBuilder()
            .localIp("127.0.0.1")
            .addSpanHandler(new SpanHandler() {
                @Override
                public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                    return spans.add(span);
                }
            })
            .build();
    private final ObservationRegistry registry = ObservationRegistry.create();
    private final Bank plain = new ScriptedClient().as(Bank.class);
    private final Bank bank = HuckObservations.observe(plain, registry);

    private final class ScriptedClient implements Client {
        @Override
        public CompletionStage<Result> send(Command command) {
            CompletableFuture<Result> reply = new CompletableFuture<>();
            if (command.name().equals("raft") && command.is(1, "do")) {
                writes.add(reply);
            } else if (command.name().equals("balance") && command.is(0, "nobody")) {
                reply.complete(new Result.Error("ERR no such account"));
            } else {
                reply.complete(new Result.Int(7));
            }
            return reply;
        }

        @Override
        public CompletionStage<Result> send(ReadOptions options, Command command) {
            return send(command);
        }

        @Override
        public long lastIndex() {
            return 0;
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void addTracer() {
        registry.observationConfig()
                .observationHandler(new DefaultTracingObservationHandler(new BraveTracer(
                        tracing.tracer(), new BraveCurrentTraceContext(tracing.currentTraceContext()))));
    }

    @AfterEach
    void closeTracer() {
        tracing.close();
    }

    @Test
    void blockingCallOfAViewIsAChildOfTheCallersSpan() {
        Observation.createNotStarted("request", registry).observe(() -> {
            assertEquals(7, plain.balance("anna"));
            assertEquals(7, Calls.with(bank, Consistency.LOW).balance("anna"));
        });
        assertEquals(2, spans.size());
        MutableSpan call = spans.remove();
        assertEquals(spans.remove().id(), call.parentId());
        assertEquals("Bank.balance", call.name());
        assertEquals("success", call.tag("huck.outcome"));
        assertNotNull(call.tag("huck.read.ms"));
    }

    @Test
    void asynchronousWriteShowsItsWaitForTheCommitAndItsRetries() throws InterruptedException {
        long start = System.nanoTime();
        CompletableFuture<Long> paid = Observation.createNotStarted("request", registry)
                .observe(() -> Calls.withKey(bank, "k").pay(1));
        long sent = System.nanoTime();
        MutableSpan request = spans.remove();
        writes.take().complete(new Result.Error("UNKNOWN the leader changed"));
        writes.take().complete(new Result.Error("CLUSTERDOWN no leader"));
        CompletableFuture<Result> last = writes.take();
        assertTrue(spans.isEmpty());
        long waited = System.nanoTime() - sent;
        last.complete(new Result.Int(3));
        assertEquals(3, paid.join());

        MutableSpan call = spans.remove();
        assertEquals(request.id(), call.parentId());
        assertEquals("2", call.tag("huck.retries"));
        assertEquals("CLUSTERDOWN no leader", call.tag("huck.retry.reason"));
        double commit = Double.parseDouble(call.tag("huck.commit.ms"));
        double queue = Double.parseDouble(call.tag("huck.queue.ms"));
        assertTrue(commit >= waited / 1e6 && queue + commit <= (System.nanoTime() - start) / 1e6, call::toString);
    }

    @Test
    void spanHasTheCallersException() throws InterruptedException {
        assertSame(
                assertThrows(CommandException.class, () -> bank.balance("nobody")),
                spans.remove().error());
        bank.pay(1);
        writes.take().complete(new Result.Error("UNKNOWN the leader changed"));
        writes.take().complete(new Result.Error("NOSESSION session 7 is not open"));
        MutableSpan call = spans.take();
        assertInstanceOf(HuckException.OutcomeUnknown.class, call.error());
        assertEquals("unknown", call.tag("huck.outcome"));
    }

    @Test
    void spanOfACancelledCallEndsWithTheReply() {
        bank.pay(1).cancel(false);
        writes.remove().complete(new Result.Int(3));
        assertEquals("success", spans.remove().tag("huck.outcome"));
    }

    @Test
    void failingHandlerDoesNotHideTheResult() {
        registry.observationConfig().observationFilter(context -> {
            throw new IllegalStateException("a broken filter");
        });
        assertEquals(7, bank.balance("anna"));
    }
}
