package dev.huck.coordination.tree.state;

import java.util.ArrayList;
import java.util.List;

/**
 * The last changes, for clients that were away. They are part of the state, so that a node that has just got a snapshot
 * has them too.
 */
public final class Window {
    static final int MOST = 100_000;
    static final long MOST_BYTES = 32 << 20;

    private final int most;
    private final long mostBytes;
    /** The first ones may have left the window already: they are removed together. */
    private List<Event> events = new ArrayList<>();

    private int gone;
    private long bytes;

    Window() {
        this(MOST, MOST_BYTES);
    }

    Window(int most, long mostBytes) {
        this.most = most;
        this.mostBytes = mostBytes;
    }

    /** Adds what one command has changed. That is there until the next one, however much it is. */
    public void add(List<Event> together) {
        events.addAll(together);
        for (Event event : together) {
            bytes += event.bytes();
        }
        while (size() > together.size() && (size() > most || bytes > mostBytes)) {
            bytes -= events.get(gone++).bytes();
        }
        if (gone > events.size() / 2) {
            events = new ArrayList<>(events());
            gone = 0;
        }
    }

    public int size() {
        return events.size() - gone;
    }

    /** From the oldest on; valid until the next change. */
    public List<Event> events() {
        return events.subList(gone, events.size());
    }

    /**
     * Those after a change.
     *
     * @param id at least that before the oldest in the window
     */
    public List<Event> after(long id) {
        if (size() == 0) {
            return List.of();
        }
        long known = id - events.get(gone).id() + 1;
        return events().subList((int) Math.min(known, size()), size());
    }
}
