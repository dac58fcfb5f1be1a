package dev.huck.bench.parts;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.VoteReply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Drives the consensus core of one of three voters. The disk, the state machine and the other two voters respond
 * instantly and the clock is frozen, so that only the core's own work is measured.
 */
final class RaftCoreHarness {
    static final long SELF = 1;
    static final long OTHER = 2;
    static final long TERM = 1;

    private final ArrayDeque<RaftEvent> pendingEvents = new ArrayDeque<>();
    private final Raft raft;
    private long now;
    private long readsReady;

    /** Creates a harness for a follower that knows no leader yet. */
    RaftCoreHarness() {
        List<Member> members = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(id, "n" + id, "host:" + id, VotingStatus.VOTER, SupportedVersions.CURRENT))
                .toList();
        RaftStateLoader initial = new RaftStateLoader(
                SELF,
                new HardState(TERM, 0),
                LogPosition.START,
                Configuration.EMPTY,
                0,
                LogPosition.START,
                ConsensusLimits.DEFAULT);
        initial.load(
                new LogEntry(1, TERM, LogEntryCodec.configuration(0, new Configuration(1, members, Settings.DEFAULT))));
        raft = initial.start(ConsensusLimits.DEFAULT, new SplittableRandom(1), now);
    }

    /** Creates a harness whose core has been elected leader. */
    static RaftCoreHarness ofLeader() {
        RaftCoreHarness harness = new RaftCoreHarness();
        while (harness.raft.role() != Role.LEADER) {
            harness.now = harness.raft.deadline();
            harness.run(new RaftEvent.Tick());
        }
        return harness;
    }

    Raft raft() {
        return raft;
    }

    /** Returns how many batches of reads the core has confirmed so far. */
    long readsReady() {
        return readsReady;
    }

    /** Processes an event and all events that result from it. */
    void run(RaftEvent event) {
        enqueue(event);
        runUntilIdle();
    }

    /** Queues an event for the next call of {@link #runUntilIdle}. */
    void enqueue(RaftEvent event) {
        pendingEvents.add(event);
    }

    /** Processes batches of events until none is left; the effects of one batch produce the events of the next. */
    void runUntilIdle() {
        while (!pendingEvents.isEmpty()) {
            while (!pendingEvents.isEmpty()) {
                raft.step(now, pendingEvents.removeFirst());
            }
            for (RaftEffect effect : raft.effects()) {
                execute(effect);
            }
        }
    }

    private void execute(RaftEffect effect) {
        if (effect instanceof RaftEffect.Persist write) {
            pendingEvents.add(new RaftEvent.Synced(write.sequence()));
            pendingEvents.add(new RaftEvent.Persisted(write.sequence()));
        } else if (effect instanceof RaftEffect.Send send) {
            answer(send.message());
        } else if (effect instanceof RaftEffect.SendAfterPersist send) {
            answer(send.message()); // The disk write that this message waits for has already completed.
        } else if (effect instanceof RaftEffect.Apply apply) {
            List<LogEntry> entries = apply.entries();
            pendingEvents.add(
                    new RaftEvent.Applied(entries.get(entries.size() - 1).index()));
        } else if (effect instanceof RaftEffect.ReadReady) {
            readsReady++;
        } else if (effect instanceof RaftEffect.TakeSnapshot) {
            long applied = raft.appliedIndex();
            pendingEvents.add(new RaftEvent.SnapshotSaved(new LogPosition(applied, raft.termAt(applied))));
        }
    }

    /** Replies for the other two voters, which accept every append and grant every vote. */
    private void answer(RaftMessage message) {
        if (message instanceof Append append) {
            long match = append.previous().index() + append.entries().size();
            pendingEvents.add(new RaftEvent.MessageReceived(new AppendReply(
                    append.to(),
                    SELF,
                    append.term(),
                    append.stream(),
                    append.round(),
                    true,
                    match,
                    match,
                    LogPosition.START,
                    0)));
        } else if (message instanceof PreVote ask) {
            pendingEvents.add(new RaftEvent.MessageReceived(
                    new PreVoteReply(ask.to(), SELF, ask.term(), true, LogPosition.START)));
        } else if (message instanceof RequestVote ask) {
            pendingEvents.add(new RaftEvent.MessageReceived(new VoteReply(ask.to(), SELF, ask.term(), true)));
        }
    }
}
