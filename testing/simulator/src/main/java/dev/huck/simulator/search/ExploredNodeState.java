package dev.huck.simulator.search;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.simulator.core.ConsensusCoreDriver;
import dev.huck.simulator.core.DurableState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node in the model checker, and the steps that led to it. The consensus core is not stored, but
 * recreated by replaying those steps when needed. The result of each step is cached, so a core takes a step only once,
 * however many cluster states contain this node state.
 */
final class ExploredNodeState {
    final int number;
    final int node;
    /** The node's initial disk. The next two fields link to the previous state and the step that led here. */
    final DurableState start;

    final @Nullable ExploredNodeState before;
    final @Nullable ModelCheckStep step;

    final HashedStateTokenRow row;
    /** A hash that is equal for two nodes that differ only in their node numbers. */
    final long symmetryHash;

    // The following fields are used by the invariant checks and for choosing the next events.
    final Role role;
    final boolean voter;
    final long term;
    final long commit;
    final DurableState durable;
    final Configuration configuration;
    final int unwritten;
    final int unstored;
    /** The number of messages that wait for a disk write. */
    final int held;
    /** The core's log, including the entries that are not written yet. */
    final DurableState log;

    final long[] contents;

    private final Map<Long, StepResult> outcomes = new HashMap<>();

    /**
     * The result of a step.
     *
     * @param next the number of the node's next state; -1 if an invariant was violated
     * @param sent the messages sent
     * @param answeredRead the read that may now be answered; -1 for none
     * @param answeredAt the read index of that read
     * @param violation the violated invariant; null for none
     */
    record StepResult(
            int next,
            int[] sent,
            int answeredRead,
            long answeredAt,
            @Nullable String violation) {}

    ExploredNodeState(
            int number,
            int node,
            DurableState start,
            @Nullable ExploredNodeState before,
            @Nullable ModelCheckStep step,
            ConsensusCoreDriver host,
            long[] tokens) {
        this.number = number;
        this.node = node;
        this.start = start;
        this.before = before;
        this.step = step;
        this.row = new HashedStateTokenRow(tokens);
        this.role = host.raft().role();
        this.voter = host.raft().configuration().isVoter(host.id());
        this.term = host.raft().term();
        this.commit = host.raft().commitIndex();
        this.configuration = host.raft().configuration();
        this.durable = host.durable();
        this.unwritten = host.pendingWrites().size();
        this.unstored = host.pendingChunks().size();
        this.held = host.heldMessages().size();
        DurableState whole = host.durable();
        for (RaftEffect.Persist write : host.pendingWrites()) {
            whole = whole.after(write);
        }
        this.log = whole;
        this.contents = new long[whole.log().size()];
        for (int i = 0; i < contents.length; i++) {
            LogEntry entry = whole.log().get(i);
            contents[i] = ModelCheckStateTokens.mix(entry.term() * 31 + Arrays.hashCode(entry.payload()));
        }
        this.symmetryHash = symmetryHash(host);
    }

    @Nullable
    StepResult cachedResult(long key) {
        return outcomes.get(key);
    }

    void cacheResult(long key, StepResult outcome) {
        outcomes.put(key, outcome);
    }

    /**
     * Computes a hash that is equal for two nodes that differ only in their node numbers, and usually differs
     * otherwise.
     */
    private long symmetryHash(ConsensusCoreDriver host) {
        long hash = ModelCheckStateTokens.mix(
                role.name().length() + 8 * term + 64 * commit + 512L * unwritten + 4096L * unstored);
        hash = ModelCheckStateTokens.mix(hash
                ^ durable.hardState().term()
                ^ 16L * selfOrOther(durable.hardState().vote(), host));
        hash = ModelCheckStateTokens.mix(hash
                ^ selfOrOther(host.raft().vote(), host)
                ^ 16L * selfOrOther(host.raft().leader(), host));
        hash = ModelCheckStateTokens.mix(hash ^ row.tokens.length);
        for (LogEntry entry : log.log()) {
            hash = ModelCheckStateTokens.mix(hash ^ entry.term());
        }
        return hash;
    }

    private static int selfOrOther(long id, ConsensusCoreDriver host) {
        return id == 0 ? 0 : id == host.id() ? 1 : 2;
    }
}
