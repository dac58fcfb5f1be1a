package dev.huck.coordination.tree.state;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The tree as it is, and its last changes. */
public final class Tree {
    /** On which each change is announced, by its number. */
    public static final String CHANNEL = "coordination:changes";

    private static final byte[] CHANNEL_BYTES = CHANNEL.getBytes(StandardCharsets.UTF_8);
    /** Clients' commands have to wait meanwhile. */
    private static final int MOST_EXPIRED = 10_000;

    private Window window = new Window();
    private State state = State.EMPTY;

    /** Changes the tree by a draft, and replies. */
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

    /** Lets a command change the tree. If it fails, nothing has changed. */
    public void change(WriteContext context, Command command, Reply reply, Edit edit) {
        Draft draft = new Draft(state, context);
        draft.removeExpired(MOST_EXPIRED);
        edit.run(draft, command, reply);
        take(draft, context);
    }

    /** Removes what should be gone, or the first part of it. */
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
     * Begins a cluster that was restored from a backup. Clients can't continue after a change of the old cluster: they
     * would miss what has happened here instead.
     *
     * @param micros since the epoch: more than any count of changes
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
