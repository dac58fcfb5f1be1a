package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage.RecoveryQuery;
import dev.huck.runtime.message.RaftMessage.RecoveryQueryReply;
import dev.huck.runtime.message.RaftMessage.RecoveryTarget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node from voting while it may have lost entries that it acknowledged, and decides when that recovery ends.
 *
 * <p>An acknowledgement is a promise not to elect a node that lacks the entry. A node that may have lost acknowledged
 * entries keeps all such promises by not voting at all, until a leader of its own term or a later one has sent it every
 * entry that the leader had at some moment after this node's start. A nonce proves that moment: the node draws it after
 * its start and the leader returns it, so no message that the leader sent before the crash contains it.
 *
 * <p>If so many voters lost power that the others are not a quorum, there would never be a leader again. Only then, and
 * only once every voter has replied, the voters give up their promises and elect the node with the most up-to-date log.
 * Every voter is queried twice, the second time after all have answered the first query. A voter that was recovering
 * both times, without a restart in between, was recovering when the second round began; so all such voters were
 * recovering at the same moment. The replies of a single round could add up to a majority of nodes that lost power one
 * after the other, each after the previous one had recovered.
 */
final class DataLossRecovery {
    private final Raft raft;
    /** A random number that identifies this run of the node in its replies to recovery queries. */
    private final long run;

    private DataLossCause loss;
    /** The nonce that the leader of {@code nonceTerm} has to return; 0 if this node is not recovering. */
    private long nonce;

    private long nonceTerm;
    /** The leader's last index at the time it received the nonce; negative until the leader has replied. */
    private long target = -1;

    private boolean ending;

    /**
     * The nonce of the current round of recovery queries, its replies, and the replies to the previous round if that
     * round is complete.
     */
    private long query;

    private Map<Long, RecoveryQueryReply> answers = new TreeMap<>();
    private @Nullable Map<Long, RecoveryQueryReply> previousAnswers;
    /**
     * The end of the most up-to-date log among the voters; null until all voters have replied, or if the voters that
     * lost nothing are a quorum.
     */
    private @Nullable LogPosition bestLogEnd;

    DataLossRecovery(Raft raft, DataLossCause loss) {
        this.raft = raft;
        this.loss = loss;
        this.run = randomNonce();
        if (loss != DataLossCause.NONE) {
            nonce = randomNonce();
            query = randomNonce();
        }
    }

    private long randomNonce() {
        long drawn = raft.random.nextLong();
        return drawn == 0 ? 1 : drawn;
    }

    DataLossCause loss() {
        return loss;
    }

    boolean isActive() {
        return loss != DataLossCause.NONE;
    }

    /** Returns the nonce that is sent with every reply to a leader; 0 means that this node is not recovering. */
    long nonce() {
        return nonce;
    }

    // ---- catching up with a leader

    /** Called on contact with the current leader: discards the replies collected for recovering without a leader. */
    void heardLeader() {
        if (!isActive()) {
            return;
        }
        if (previousAnswers != null || !answers.isEmpty()) {
            forgetAnswers();
        }
        if (nonceTerm != raft.term) {
            // The leader of a new term has to return a new nonce.
            nonceTerm = raft.term;
            nonce = randomNonce();
            target = -1;
        }
    }

    void setTarget(RecoveryTarget answer) {
        if (isActive()
                && answer.nonce() == nonce
                && answer.term() == raft.term
                && answer.from() == raft.leader
                && target < 0) {
            target = answer.index();
        }
    }

    /** Ends the recovery if the log is known to match the current leader's log up to the recovery target. */
    void verified(long index) {
        if (target >= 0 && nonceTerm == raft.term && index >= target) {
            CoverageMark.RECOVERY_ENDS_BY_CATCHING_UP.reach();
            end();
        }
    }

    /**
     * Ends the recovery because this node was elected with the most up-to-date log, so there is no node to catch up
     * with.
     */
    void elected() {
        if (isActive()) {
            CoverageMark.RECOVERY_ENDS_BY_ELECTION.reach();
            end();
        }
    }

    private void end() {
        if (!ending) {
            ending = true;
            raft.outbox.add(new RaftEffect.EndRecovery());
        }
    }

    /** Called when the whole log is synced and the node file records that this node is no longer recovering. */
    void ended() {
        loss = DataLossCause.NONE;
        nonce = 0;
        target = -1;
        forgetAnswers();
    }

    // ---- recovering without a leader

    /**
     * Whether this node has accepted the possible loss of acknowledged entries, and votes for the most up-to-date log
     * that remains.
     */
    boolean hasAcceptedLoss() {
        return bestLogEnd != null;
    }

    boolean mayVoteFor(LogPosition last) {
        return !isActive() || (bestLogEnd != null && !LogEntryCodec.isMoreUpToDate(bestLogEnd, last));
    }

    boolean mayCampaign() {
        return mayVoteFor(raft.log.last());
    }

    /**
     * Called when there is no contact with a leader: after a power loss, queries the voters that have not replied yet.
     */
    void queryVoters() {
        if (!isActive()) {
            return;
        }
        if (loss == DataLossCause.POWER) {
            if (isComplete()) {
                nextRound();
            }
            decide();
            send();
        }
        if (bestLogEnd == null) {
            raft.outbox.add(new RaftEffect.RecoveryWaiting(loss, unansweredVoters()));
        }
    }

    private void send() {
        for (long voter : unansweredVoters()) {
            raft.send(new RecoveryQuery(raft.self, voter, raft.term, query));
        }
    }

    /** Voters that have not answered the current round. */
    private List<Long> unansweredVoters() {
        TreeSet<Long> silent = new TreeSet<>();
        for (Configuration configuration : List.of(raft.configuration(), newestConfiguration())) {
            for (Member member : configuration.members()) {
                if (configuration.isVoter(member.storeId())) {
                    silent.add(member.storeId());
                }
            }
        }
        silent.remove(raft.self);
        silent.removeAll(answers.keySet());
        return List.copyOf(silent);
    }

    /**
     * Returns the configuration of the most up-to-date log: this node may have missed a configuration that is current
     * on another node. The configurations' indexes can't decide, because a deposed leader may have appended one at a
     * higher index than the current one.
     */
    private Configuration newestConfiguration() {
        Configuration newest = raft.configuration();
        LogPosition end = raft.repair.restorablePosition();
        for (RecoveryQueryReply answer : answers.values()) {
            if (LogEntryCodec.isMoreUpToDate(answer.last(), end)) {
                end = answer.last();
                newest = answer.configuration();
            }
        }
        CoverageMark.RECOVERY_ASKS_NEWER_CONFIGURATION.reachIf(
                newest.index() > raft.configuration().index());
        return newest;
    }

    private boolean isComplete() {
        return unansweredVoters().isEmpty();
    }

    private void nextRound() {
        previousAnswers = answers;
        answers = new TreeMap<>();
        query = randomNonce();
    }

    private void forgetAnswers() {
        previousAnswers = null;
        answers = new TreeMap<>();
        query = randomNonce();
        bestLogEnd = null;
    }

    RecoveryQueryReply reply(RecoveryQuery asked) {
        CoverageMark.RECOVERY_COUNTS_STUCK_REPAIR.reachIf(!isActive() && raft.repair.isStuck());
        return new RecoveryQueryReply(
                raft.self,
                asked.from(),
                raft.term,
                asked.nonce(),
                run,
                isActive() || raft.repair.isStuck(),
                raft.leader != 0,
                raft.repair.restorablePosition(),
                raft.configuration());
    }

    void answered(RecoveryQueryReply answer) {
        if (loss != DataLossCause.POWER || answer.nonce() != query || raft.leader != 0) {
            return;
        }
        if (answer.hearsLeader()) {
            CoverageMark.RECOVERY_HEARS_OF_LEADER.reach();
            forgetAnswers(); // This node will hear from that leader too, or from its successor.
            return;
        }
        answers.put(answer.from(), answer);
        if (isComplete()) {
            if (previousAnswers == null) {
                nextRound();
                send();
            } else {
                decide();
            }
        }
    }

    private void decide() {
        Map<Long, RecoveryQueryReply> first = previousAnswers;
        if (first == null || !isComplete()) {
            return;
        }
        LongPredicate remembers = voter -> voter != raft.self && hasKeptItsLog(voter, first);
        boolean had = bestLogEnd != null;
        bestLogEnd = knownConfigurations().allMatch(each -> each.isQuorum(remembers)) ? null : bestLogEnd();
        if (bestLogEnd != null && !had) {
            CoverageMark.RECOVERY_ACCEPTS_LOSS.reach();
            raft.outbox.add(new RaftEffect.DataLossAccepted(bestLogEnd));
        }
    }

    /**
     * Returns the configurations of this node and of the nodes that replied: any of them may need this node's vote to
     * elect a leader.
     */
    private Stream<Configuration> knownConfigurations() {
        return Stream.concat(
                Stream.of(raft.configuration()), answers.values().stream().map(RecoveryQueryReply::configuration));
    }

    /**
     * Returns the end of the most up-to-date log. If the voters that lost nothing are a quorum of the newest
     * configuration, only their logs count, because one of them has all committed entries. Further entries on a node
     * that is being removed were not committed, and no node could be elected if they counted.
     */
    private LogPosition bestLogEnd() {
        Configuration newest = newestConfiguration();
        LongPredicate counts = voter -> newest.isVoter(voter)
                && answers.containsKey(voter)
                && !answers.get(voter).recovering();
        boolean enough = newest.isQuorum(counts);
        CoverageMark.RECOVERY_COUNTS_ONLY_INTACT_QUORUM.reachIf(enough);
        LogPosition found = enough ? LogPosition.START : raft.repair.restorablePosition();
        for (RecoveryQueryReply answer : answers.values()) {
            if ((!enough || counts.test(answer.from())) && LogEntryCodec.isMoreUpToDate(answer.last(), found)) {
                found = answer.last();
            }
        }
        return found;
    }

    private boolean hasKeptItsLog(long voter, Map<Long, RecoveryQueryReply> first) {
        RecoveryQueryReply earlier = first.get(voter);
        RecoveryQueryReply later = answers.get(voter);
        return earlier == null
                || later == null
                || !earlier.recovering()
                || !later.recovering()
                || earlier.run() != later.run();
    }
}
