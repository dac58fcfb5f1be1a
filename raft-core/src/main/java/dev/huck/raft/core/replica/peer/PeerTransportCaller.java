package dev.huck.raft.core.replica.peer;

import dev.huck.raft.api.Command;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.TransportMessage;
import dev.huck.runtime.process.ProcessResources;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Runs commands such as {@code CLIENT LIST} in the other members' transports, and answers theirs. Thread-safe. */
public final class PeerTransportCaller {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final ProcessResources host;
    private final LongSupplier appliedIndex;
    private final EventThread timers;
    private final PeerMessenger peers;
    private final Map<Long, CompletableFuture<List<String>>> pendingCalls = new ConcurrentHashMap<>();
    /** Calls count up from the wall clock, so that a late reply to an earlier run matches no call. */
    private final AtomicLong lastCall;

    public PeerTransportCaller(
            ProcessResources host, EventThread timers, PeerMessenger peers, LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
        this.host = host;
        this.timers = timers;
        this.peers = peers;
        this.lastCall = new AtomicLong(host.environment().wallNanos());
    }

    /** See {@link ClusterAdmin#askPeers}. */
    public CompletionStage<List<String>> askAll(Configuration configuration, Command command) {
        CompletionStage<List<String>> all = CompletableFuture.completedFuture(List.of());
        if (configuration.member(peers.self()) == null) {
            return all;
        }
        for (Member member : configuration.members()) {
            if (member.storeId() != peers.self()) {
                all = all.thenCombine(
                        ask(member, command),
                        (some, more) ->
                                Stream.concat(some.stream(), more.stream()).toList());
            }
        }
        return all;
    }

    private CompletionStage<List<String>> ask(Member member, Command command) {
        long call = lastCall.incrementAndGet();
        CompletableFuture<List<String>> answer = new CompletableFuture<>();
        pendingCalls.put(call, answer);
        timers.schedule(ClusterAdmin.PEER_TRANSPORT_TIMEOUT.toNanos(), () -> complete(call, List.of()));
        peers.send(member.address(), member.storeId(), new TransportMessage.TransportRequest(call, command));
        return answer;
    }

    private void complete(long call, List<String> answer) {
        CompletableFuture<List<String>> pending = pendingCalls.remove(call);
        if (pending != null) {
            pending.complete(answer);
        }
    }

    /** Answers another member, on the thread for files, because listing many clients would delay the event loop. */
    public void onRequest(TransportMessage.TransportRequest request, String sender) {
        if (request.command().name().equals(ClusterAdmin.APPLIED_INDEX.name())) {
            peers.send(
                    sender,
                    0,
                    new TransportMessage.TransportReply(request.call(), Long.toString(appliedIndex.getAsLong())));
            return;
        }
        host.files().execute(() -> {
            try {
                String answer = host.transport().answerPeer(request.command());
                peers.send(sender, 0, new TransportMessage.TransportReply(request.call(), answer));
            } catch (RuntimeException e) {
                LOG.warn("can't answer '{}' from {}: {}", request.command().name(), sender, e.toString());
            }
        });
    }

    public void onReply(TransportMessage.TransportReply reply) {
        complete(reply.call(), List.of(reply.answer()));
    }
}
