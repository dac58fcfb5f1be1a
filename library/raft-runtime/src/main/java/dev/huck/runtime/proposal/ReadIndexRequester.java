package dev.huck.runtime.proposal;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.RequestOutcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Finds the index that clients' reads must wait for, with one request for all queued reads. Event-loop thread only. */
final class ReadIndexRequester {
    private static final String UNCONFIRMED = "CLUSTERDOWN leadership could not be confirmed in time; nothing was read";

    private static final String STOPPING_READ = "CLUSTERDOWN the node is stopping; nothing was read";

    private final NodeEnvironment environment;
    private final Options options;
    private final Replicator replicator;
    private final EngineTraits traits;
    private final RequestOutcomes server;
    private final UnacceptedRequests unaccepted;
    private final Supplier<ReplicationState> state;
    private List<ClientRequest> reads = new ArrayList<>();
    private boolean isRefreshing;
    private long refreshDeadline;
    private boolean stopped;

    private record Reads(List<ClientRequest> requests) implements RequestContext {}

    /** A request for the commit index, on behalf of reads with bounded staleness. */
    private record Refresh(long askedAt) implements RequestContext {}

    ReadIndexRequester(
            ProcessResources host,
            Replicator replicator,
            EngineTraits traits,
            RequestOutcomes server,
            UnacceptedRequests unaccepted,
            Supplier<ReplicationState> state) {
        this.environment = host.environment();
        this.options = host.options();
        this.replicator = replicator;
        this.traits = traits;
        this.server = server;
        this.unaccepted = unaccepted;
        this.state = state;
        this.refreshDeadline = environment.nanoTime();
    }

    void add(ClientRequest read) {
        reads.add(read);
    }

    boolean isEmpty() {
        return reads.isEmpty();
    }

    /** Takes out the reads that belong to another term, or would overtake a returned command. */
    void removeUnacceptable() {
        reads = unaccepted.returnOutOfOrder(unaccepted.failWrongTerm(reads));
    }

    /** Answers the queued reads under the lease, or asks the engine for their read index. */
    void submit(long now) {
        if (reads.isEmpty()) {
            return;
        }
        List<ClientRequest> leased = new ArrayList<>();
        List<ClientRequest> confirmed = new ArrayList<>();
        ReplicationState current = state.get();
        boolean lease = traits.hasPeerMessages() && current.isLeader() && now - current.leaseUntil() < 0;
        for (ClientRequest read : reads) {
            (lease && read.consistency() == Consistency.MEDIUM ? leased : confirmed).add(read);
        }
        if (!leased.isEmpty()) {
            server.readReady(leased, current.commitIndex(), current.term());
        }
        if (!confirmed.isEmpty()) {
            boolean anywhere = options.followerReads() || options.forward();
            replicator.readIndex(
                    new Reads(confirmed),
                    anywhere,
                    now + options.requestTimeout().toNanos());
        }
        reads = new ArrayList<>();
    }

    void onReadIndex(RequestContext context, long index) {
        if (context instanceof Refresh refresh) {
            isRefreshing = false;
            server.onCommitIndexConfirmed(index, refresh.askedAt);
        } else {
            server.readReady(((Reads) context).requests, index, 0);
        }
    }

    /**
     * Requests the current commit index for a read with bounded staleness. Only one request is pending at a time, and a
     * rejected request is retried for one election timeout.
     */
    void refresh() {
        refreshDeadline = environment.nanoTime() + state.get().settings().electionMinNanos();
        requestCommitIndex();
    }

    private void requestCommitIndex() {
        if (!isRefreshing && !stopped) {
            isRefreshing = true;
            long now = environment.nanoTime();
            replicator.readIndex(
                    new Refresh(now), true, now + options.requestTimeout().toNanos());
        }
    }

    private void onRefreshFailed() {
        isRefreshing = false;
        if (environment.nanoTime() - refreshDeadline < 0 && !stopped) {
            traits.eventLoop().schedule(state.get().settings().heartbeatNanos(), this::requestCommitIndex);
        }
    }

    void onFailed(RequestContext context, RequestContext.Failure failure) {
        if (context instanceof Reads unconfirmed) {
            unaccepted.fail(unconfirmed.requests, failure, stopped ? STOPPING_READ : UNCONFIRMED);
        } else {
            onRefreshFailed();
        }
    }

    /** From now on, no commit index is requested. */
    void stop() {
        stopped = true;
    }

    void failQueued() {
        unaccepted.fail(reads, STOPPING_READ);
        reads = new ArrayList<>();
    }
}
