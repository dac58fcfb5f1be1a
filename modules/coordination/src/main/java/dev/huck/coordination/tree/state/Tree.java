package dev.huck.coordination.tree.state;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Holds the current version of the tree and the history of its recent changes. */
public final class Tree {
    /** The pub/sub channel on which the newest change number is published after each change. */
    public static final String CHANNEL = "coordination:changes";

    private static final byte[] CHANNEL_BYTES = CHANNEL.getBytes(StandardCharsets.UTF_8);
    /** Limits the items that expire in one step, because client commands wait meanwhile. */
    private static final int MOST_EXPIRED = 10_000;

    private Window window = new Window();
    private State state = State.EMPTY;

    /** The body of a write command: changes the tree through a transaction, and writes the reply. */
    @FunctionalInterface
    public interface Edit {
        void run(Draft draft, Command command, Reply reply);
    }

    public State state() {
        return state;
    }

    public Window window() {
        return window;
    }

    /** Runs a write command in a transaction. If the command fails, the tree is unchanged. */
    public void change(WriteContext context, Command command, Reply reply, Edit edit) {
        Draft draft = new Draft(state, context);
        draft.removeExpired(MOST_EXPIRED);
        edit.run(draft, command, reply);
        take(draft, context);
    }

    /** Removes expired items, up to the limit for one step. */
    public void expire(WriteContext context) {
        Draft draft = new Draft(state, context);
        draft.removeExpired(MOST_EXPIRED);
        take(draft, context);
    }

    private void take(Draft draft, WriteContext context) {
        List<Event> events = draft.events();
        if (events.isEmpty()) {
            return;
        }
        state = draft.state();
        long newest = state.newest();
        window.add(events.stream().map(event -> event.endingWith(newest)).toList());
        context.publish(CHANNEL_BYTES, Long.toString(newest).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Clears the change history and raises the change number in a cluster that was restored from a backup. Clients must
     * not resume after a change of the old cluster, because they would miss the changes made here.
     *
     * @param micros the time in microseconds since the epoch, which exceeds any count of changes
     */
    public void afterBackup(long micros) {
        state = new State(state.root(), Math.max(state.newest(), micros), state.items(), state.deadlines());
        window = new Window();
    }

    public void restore(State restored, List<Event> events) {
        state = restored;
        window.add(events);
    }
}
