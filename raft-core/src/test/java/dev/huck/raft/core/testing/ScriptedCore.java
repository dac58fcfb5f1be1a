package dev.huck.raft.core.testing;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.InitialState;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Drives the consensus core of node 1: its disk writes complete at once, and only node 2 answers its messages. */
public final class ScriptedCore {
    private static final long MILLIS = 1_000_000L;
    private long now = 1_000 * MILLIS;
    private boolean recovers;

    /** Returns the newly started core of node 1, in a cluster with one member for each given voting status. */
    public Raft started(Member.Part... members) {
        InitialState initial = new InitialState(
                1, new HardState(1, 0), LogPosition.START, Configuration.EMPTY, 0, LogPosition.START, Limits.DEFAULT);
        List<Member> all = new ArrayList<>();
        for (Member.Part voting : members) {
            long id = 1L + all.size();
            all.add(new Member(id, "n" + id, "host:" + id, voting, Member.Versions.CURRENT));
        }
        initial.load(new LogEntry(
                1, 1, Entries.configuration(0, new Configuration(1, all, Configuration.Settings.DEFAULT))));
        return initial.start(Limits.DEFAULT, new SplittableRandom(1), now);
    }

    /** Like {@link #started}, but runs the core until it is leader. */
    public Raft leader(Member.Part... members) {
        Raft raft = started(members);
        while (raft.role() != Role.LEADER) {
            run(raft, 50);
        }
        return raft;
    }

    /** Carries out the core's effects: writes complete at once, and node 2 replies at once. */
    private void answer(Raft raft) {
        for (Effect effect : raft.effects()) {
            if (effect instanceof Effect.Persist persist) {
                raft.step(now, new Event.Synced(persist.sequence()));
                raft.step(now, new Event.Persisted(persist.sequence()));
            }
            Message sent = effect instanceof Effect.Send send
                    ? send.message()
                    : effect instanceof Effect.SendAfter after ? after.message() : null;
            if (sent == null || sent.to() != 2) {
                continue;
            }
            if (sent instanceof Message.PreVote ask) {
                raft.step(now, new Event.Received(new Message.PreVoteReply(2, 1, ask.term(), true, LogPosition.START)));
            } else if (sent instanceof Message.RequestVote ask) {
                raft.step(now, new Event.Received(new Message.VoteReply(2, 1, ask.term(), true)));
            } else if (sent instanceof Message.Append append) {
                long match = append.previous().index() + append.entries().size();
                raft.step(
                        now,
                        new Event.Received(new Message.AppendReply(
                                2,
                                1,
                                append.term(),
                                append.stream(),
                                append.round(),
                                true,
                                match,
                                match,
                                LogPosition.START,
                                recovers ? 7 : 0)));
            }
        }
    }

    /** Sets whether node 2 reports that it is recovering from a data loss. */
    public void recovers(boolean says) {
        recovers = says;
    }

    public void step(Raft raft, Event event) {
        raft.step(now, event);
    }

    public void run(Raft raft, long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            now += 50 * MILLIS;
            raft.step(now, new Event.Tick());
            answer(raft);
        }
    }
}
