package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of one event-loop iteration. All writes become one {@link RaftEffect.Persist} at the end of the
 * iteration, and no message is sent before the term and vote under which it was created are durable. That rule is
 * enforced here, once, for every message.
 */
final class EffectBuffer {
    private List<RaftEffect> effects = new ArrayList<>();
    private List<LogEntry> entries = new ArrayList<>();
    private @Nullable HardState hardState;
    private @Nullable LogPosition reset;
    private long truncateFrom;
    private long compactThrough;
    private boolean mustSync;
    private long sequence;
    private long persisted;
    private long hardStateSequence;

    void add(RaftEffect effect) {
        effects.add(effect);
    }

    void send(RaftMessage message) {
        effects.add(
                hardStateSequence > persisted
                        ? new RaftEffect.SendAfterPersist(hardStateSequence, message)
                        : new RaftEffect.Send(message));
    }

    void hardState(long term, long vote) {
        hardState = new HardState(term, vote);
        hardStateSequence = sequence + 1;
    }

    /** Whether the newest term and vote are durable. */
    boolean hardStateIsDurable() {
        return persisted >= hardStateSequence;
    }

    void append(LogEntry entry, boolean sync) {
        entries.add(entry);
        mustSync |= sync;
    }

    /**
     * Truncates the log. Entries appended in this iteration are simply not written; earlier entries are deleted from
     * the log store.
     */
    void truncateSuffix(long from) {
        boolean stored = entries.isEmpty() || entries.get(0).index() > from;
        entries.removeIf(entry -> entry.index() >= from);
        if (stored) {
            truncateFrom = truncateFrom == 0 ? from : Math.min(truncateFrom, from);
        }
    }

    void reset(LogPosition base) {
        reset = base;
        truncateFrom = 0;
        compactThrough = 0;
        entries = new ArrayList<>();
        mustSync = true;
    }

    void compact(long through) {
        compactThrough = through;
    }

    void persisted(long upTo) {
        persisted = Math.max(persisted, upTo);
    }

    /**
     * Returns the effects of this event-loop iteration and clears the buffer. The write, if there is one, comes first.
     */
    List<RaftEffect> drain(RaftLog log, long now) {
        boolean changesLog = reset != null || truncateFrom != 0 || !entries.isEmpty();
        List<RaftEffect> drained = effects;
        if (changesLog || hardState != null || compactThrough != 0) {
            sequence++;
            drained = new ArrayList<>(effects.size() + 1);
            drained.add(new RaftEffect.Persist(
                    sequence, hardState, reset, truncateFrom, entries, compactThrough, mustSync));
            drained.addAll(effects);
            if (changesLog) {
                log.writing(sequence, now);
            }
            hardState = null;
            reset = null;
            truncateFrom = 0;
            compactThrough = 0;
            mustSync = false;
            entries = new ArrayList<>();
        }
        effects = new ArrayList<>();
        return drained;
    }
}
