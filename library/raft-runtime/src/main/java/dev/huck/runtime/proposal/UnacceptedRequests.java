package dev.huck.runtime.proposal;

import dev.huck.raft.api.Options;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.forwarding.ForwardingClient;
import dev.huck.runtime.forwarding.ForwardingServer.AppendedWrite;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.ReplicationErrors;
import dev.huck.runtime.request.RequestOutcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Hands the requests that this node does not propose back to the state machine thread: for another attempt, with an error, or with
 * the leader's answer. Event-loop thread only.
 */
final class UnacceptedRequests implements ForwardingClient.Listener {
    static final String STOPPING = "CLUSTERDOWN the node is stopping; nothing was done";

    private final Options options;
    private final Replicator replicator;
    private final EngineTraits traits;
    private final RequestOutcomes server;
    private final Supplier<ReplicationState> state;
    private boolean stopped;

    UnacceptedRequests(
            Options options,
            Replicator replicator,
            EngineTraits traits,
            RequestOutcomes server,
            Supplier<ReplicationState> state) {
        this.options = options;
        this.replicator = replicator;
        this.traits = traits;
        this.server = server;
        this.state = state;
    }

    /** From now on, no request gets another attempt. */
    void stop() {
        stopped = true;
    }

    /** Fails the requests that are restricted to another term, and returns the remaining requests. */
    List<ClientRequest> failWrongTerm(List<ClientRequest> requests) {
        List<ClientRequest> late = new ArrayList<>();
        long leaderTerm = state.get().leaderTerm();
        for (int i = 0; i < requests.size(); i++) {
            long term = requests.get(i).term();
            if (term != 0 && term != leaderTerm) {
                late.add(requests.get(i));
            }
        }
        if (late.isEmpty()) {
            return requests;
        }
        fail(late, ReplicationErrors.LEADER_CHANGED);
        List<ClientRequest> rest = new ArrayList<>(requests);
        rest.removeIf(request -> request.term() != 0 && request.term() != leaderTerm);
        return rest;
    }

    /**
     * Hands back for a retry the requests that would overtake earlier, already handed-back commands of their
     * connection, and returns the remaining requests.
     */
    @Override
    public List<ClientRequest> returnOutOfOrder(List<ClientRequest> requests) {
        if (areInOrder(requests)) {
            return requests;
        }
        List<ClientRequest> rest = new ArrayList<>();
        List<ClientRequest> early = new ArrayList<>();
        for (ClientRequest request : requests) {
            if (request.isInOrder()) {
                rest.add(request);
            } else {
                request.willReturn();
                early.add(request);
            }
        }
        server.returnRequests(early);
        return rest;
    }

    private static boolean areInOrder(List<ClientRequest> requests) {
        for (int i = 0; i < requests.size(); i++) {
            if (!requests.get(i).isInOrder()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void resolveFromLog(List<ClientRequest> requests, long term) {
        server.resolveFromLog(requests, term);
    }

    @Override
    public void relayReply(ClientRequest request, long index, byte[] reply) {
        server.relayReply(request, index, reply);
    }

    void fail(List<ClientRequest> requests, RequestContext.Failure failure, String errorIfLost) {
        switch (failure) {
            case NOT_LEADER, TERM_ENDED -> refuse(requests, replicator.state());
            case TRANSFERRING -> fail(requests, "BUSY leadership is being handed over; try again");
            case BUSY -> fail(requests, "BUSY too many commands are in progress; try again later");
            case LOST -> fail(requests, errorIfLost);
        }
    }

    @Override
    public void fail(List<ClientRequest> requests, String error) {
        List<ClientRequest> local = new ArrayList<>(requests.size());
        for (ClientRequest request : requests) {
            if (request instanceof AppendedWrite appended) {
                appended.fail(error);
            } else {
                local.add(request);
            }
        }
        if (!local.isEmpty()) {
            server.fail(local, error);
        }
    }

    @Override
    public void refuse(List<ClientRequest> requests) {
        refuse(requests, state.get());
    }

    /** Hands commands that no leader has accepted back for a retry if another attempt can succeed; otherwise fails them. */
    private void refuse(List<ClientRequest> requests, ReplicationState current) {
        boolean retries = !stopped
                && !current.configuration().lacks(traits.self())
                && (options.forward() || current.leader() == 0 || current.leader() == traits.self());
        List<ClientRequest> returning = new ArrayList<>();
        for (ClientRequest request : requests) {
            if (retries && request.mayReturn()) {
                request.willReturn();
                returning.add(request);
            } else if (stopped) {
                fail(List.of(request), STOPPING);
            } else {
                fail(
                        List.of(request),
                        request.term() == 0 ? replicator.notLeaderError() : ReplicationErrors.LEADER_CHANGED);
            }
        }
        if (!returning.isEmpty()) {
            server.returnRequests(returning);
        }
    }
}
