package dev.huck.bench.parts;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Configuration.Settings;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.cluster.Member.Versions;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.InitialState;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.Message.Append;
import dev.huck.raft.core.message.Message.AppendReply;
import dev.huck.raft.core.message.Message.PreVote;
import dev.huck.raft.core.message.Message.PreVoteReply;
import dev.huck.raft.core.message.Message.RequestVote;
import dev.huck.raft.core.message.Message.VoteReply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Drives the consensus core of one of three voters. The disk, the state machine and the other two voters respond
 * instantly and the clock is frozen, so that only the core's own work is measured.
 */
final class Surroundings {
    static final long SELF = 1;
    static final long OTHER = 2;
    static final long TERM = 1;

    private final ArrayDeque<Event> happened = new ArrayDeque<>();
    private final Raft raft;
    private long now;
    private long readsReady;

    /** Creates a harness for a follower that knows no leader yet. */
    Surroundings() {
        List<Member> members = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(id, "n" + id, "host:" + id, Part.VOTER, Versions.CURRENT))
                .toList();
        InitialState initial = new InitialState(
                SELF,
                new HardState(TERM, 0),
                LogPosition.START,
                Configuration.EMPTY,
                0,
                LogPosition.START,
                Limits.DEFAULT);
        initial.load(new LogEntry(1, TERM, Entries.configuration(0, new Configuration(1, members, Settings.DEFAULT))));
        raft = initial.start(Limits.DEFAULT, new SplittableRandom(1), now);
    }

    /** Creates a harness whose core has been elected leader. */
    static Surroundings ofLeader() {
        Surroundings surroundings = new Surroundings();
        while (surroundings.raft.role() != Role.LEADER) {
            surroundings.now = surroundings.raft.deadline();
            surroundings.run(new Event.Tick());
        }
        return surroundings;
    }

    Raft raft() {
        return raft;
    }

    /** Returns how many batches of reads the core has confirmed so far. */
    long readsReady() {
        return readsReady;
    }

    /** Processes an event and all events that result from it. */
    void run(Event event) {
        add(event);
        settle();
    }

    /** Queues an event for the next call of {@link #settle}. */
    void add(Event event) {
        happened.add(event);
    }

    /** Processes batches of events until none is left; the effects of one batch produce the events of the next. */
    void settle() {
        while (!happened.isEmpty()) {
            while (!happened.isEmpty()) {
                raft.step(now, happened.removeFirst());
            }
            for (Effect effect : raft.effects()) {
                carryOut(effect);
            }
        }
    }

    private void carryOut(Effect effect) {
        if (effect instanceof Effect.Persist write) {
            happened.add(new Event.Synced(write.sequence()));
            happened.add(new Event.Persisted(write.sequence()));
        } else if (effect instanceof Effect.Send send) {
            answer(send.message());
        } else if (effect instanceof Effect.SendAfter send) {
            answer(send.message()); // The disk write that this message waits for has already completed.
        } else if (effect instanceof Effect.Apply apply) {
            List<LogEntry> entries = apply.entries();
            happened.add(new Event.Applied(entries.get(entries.size() - 1).index()));
        } else if (effect instanceof Effect.ReadReady) {
            readsReady++;
        } else if (effect instanceof Effect.TakeSnapshot) {
            long applied = raft.appliedIndex();
            happened.add(new Event.SnapshotSaved(new LogPosition(applied, raft.termAt(applied))));
        }
    }

    /** Replies for the other two voters, which accept every append and grant every vote. */
    private void answer(Message message) {
        if (message instanceof Append append) {
            long match = append.previous().index() + append.entries().size();
            happened.add(new Event.Received(new AppendReply(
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
            happened.add(new Event.Received(new PreVoteReply(ask.to(), SELF, ask.term(), true, LogPosition.START)));
        } else if (message instanceof RequestVote ask) {
            happened.add(new Event.Received(new VoteReply(ask.to(), SELF, ask.term(), true)));
        }
    }
}
