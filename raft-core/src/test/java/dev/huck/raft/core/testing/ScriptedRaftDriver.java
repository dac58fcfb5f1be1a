package dev.huck.raft.core.testing;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Drives the consensus core of node 1: its disk writes complete at once, and only node 2 answers its messages. */
public final class ScriptedRaftDriver {
    private static final long MILLIS = 1_000_000L;
    private long now = 1_000 * MILLIS;
    private boolean peerRecovering;

    /** Returns the newly started core of node 1, in a cluster with one member for each given voting status. */
    public Raft started(Member.VotingStatus... members) {
        RaftStateLoader initial = new RaftStateLoader(
                1,
                new HardState(1, 0),
                LogPosition.START,
                Configuration.EMPTY,
                0,
                LogPosition.START,
                ConsensusLimits.DEFAULT);
        List<Member> all = new ArrayList<>();
        for (Member.VotingStatus voting : members) {
            long id = 1L + all.size();
            all.add(new Member(id, "n" + id, "host:" + id, voting, Member.SupportedVersions.CURRENT));
        }
        initial.load(new LogEntry(
                1, 1, LogEntryCodec.configuration(0, new Configuration(1, all, Configuration.Settings.DEFAULT))));
        return initial.start(ConsensusLimits.DEFAULT, new SplittableRandom(1), now);
    }

    /** Like {@link #started}, but runs the core until it is leader. */
    public Raft leader(Member.VotingStatus... members) {
        Raft raft = started(members);
        while (raft.role() != Role.LEADER) {
            run(raft, 50);
        }
        return raft;
    }

    /** Carries out the core's effects: writes complete at once, and node 2 replies at once. */
    private void carryOutEffects(Raft raft) {
        for (RaftEffect effect : raft.effects()) {
            if (effect instanceof RaftEffect.Persist persist) {
                raft.step(now, new RaftEvent.Synced(persist.sequence()));
                raft.step(now, new RaftEvent.Persisted(persist.sequence()));
            }
            RaftMessage sent = effect instanceof RaftEffect.Send send
                    ? send.message()
                    : effect instanceof RaftEffect.SendAfterPersist after ? after.message() : null;
            if (sent == null || sent.to() != 2) {
                continue;
            }
            if (sent instanceof RaftMessage.PreVote ask) {
                raft.step(
                        now,
                        new RaftEvent.MessageReceived(
                                new RaftMessage.PreVoteReply(2, 1, ask.term(), true, LogPosition.START)));
            } else if (sent instanceof RaftMessage.RequestVote ask) {
                raft.step(now, new RaftEvent.MessageReceived(new RaftMessage.VoteReply(2, 1, ask.term(), true)));
            } else if (sent instanceof RaftMessage.Append append) {
                long match = append.previous().index() + append.entries().size();
                raft.step(
                        now,
                        new RaftEvent.MessageReceived(new RaftMessage.AppendReply(
                                2,
                                1,
                                append.term(),
                                append.stream(),
                                append.round(),
                                true,
                                match,
                                match,
                                LogPosition.START,
                                peerRecovering ? 7 : 0)));
            }
        }
    }

    /** Sets whether node 2 reports that it is recovering from a data loss. */
    public void peerRecovering(boolean says) {
        peerRecovering = says;
    }

    public void step(Raft raft, RaftEvent event) {
        raft.step(now, event);
    }

    public void run(Raft raft, long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            now += 50 * MILLIS;
            raft.step(now, new RaftEvent.Tick());
            carryOutEffects(raft);
        }
    }
}
