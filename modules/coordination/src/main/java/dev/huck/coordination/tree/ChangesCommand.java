package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.coordination.part.Isolation;
import dev.huck.coordination.tree.state.Event;
import dev.huck.coordination.tree.state.Tree;
import dev.huck.coordination.tree.state.Window;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The commands {@code CHANGES}, which returns a batch of the changes after a given one, and {@code FOLLOW}, which
 * streams changes.
 */
final class ChangesCommand {
    static final String NAME = "changes";
    /** A reply ends with the change that makes it exceed this size. */
    private static final long MOST_BYTES = 1 << 20;

    private final Tree tree;
    private final Isolation isolation = new Isolation();

    ChangesCommand(Tree tree) {
        this.tree = tree;
    }

    void declare(CommandTable.Builder table) {
        table.read(NAME, arity(1, 6), this::run, spec -> spec.keys(
                        KeySpec.after("PATH", 2, 0, 0).access("RO", "access"))
                .check(Selection::ofChanges)
                .help(
                        "Returns the changes after this number. If there are more, continue after 'until'.",
                        "after",
                        "[COUNT changes]",
                        "[PATH path]",
                        "[SUBTREE]"));
        table.takeover(
                "follow",
                arity(1, 5),
                (caller, command, connection) -> Follower.of(caller, command, connection, isolation),
                spec -> spec.keys(1, 1, 1)
                        .check(Selection::ofFollow)
                        .help(
                                "Sends each change of a node as it happens, or only the next one (ONCE).",
                                "path",
                                "[SUBTREE]",
                                "[AFTER change]",
                                "[ONCE]"));
    }

    private void run(ReadContext context, Command command, Reply reply) {
        Selection selection = Selection.ofChanges(command);
        long after = selection.after();
        long newest = tree.state().newest();
        Window window = tree.window();
        long oldest = newest - window.size() + 1;
        if (after + 1 < oldest) {
            throw new CommandException("GONE the changes after " + after + " are no longer kept; the oldest is "
                    + oldest + ". Read the nodes, then the changes after their index");
        }
        List<Map<String, ?>> events = new ArrayList<>();
        long until = Math.max(after, newest);
        long bytes = 0;
        long last = 0;
        for (Event event : window.after(after)) {
            if (selection.has(event)) {
                if (event.id() > last) {
                    last = lastSelected(event, selection);
                }
                events.add(Replies.of(event.endingWith(last)));
                bytes += event.bytes();
                if (events.size() == selection.most() || bytes > MOST_BYTES) {
                    until = event.id();
                    break;
                }
            }
        }
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("oldest", oldest);
        all.put("newest", newest);
        all.put("until", until);
        all.put("events", events);
        reply.value(all);
    }

    /**
     * Returns the last change of the same command that matches the client's filter. The client would wait forever for a
     * change that does not match.
     */
    private long lastSelected(Event first, Selection selection) {
        List<Event> rest = tree.window().after(first.id());
        for (long id = first.last(); id > first.id(); id--) {
            if (selection.has(rest.get((int) (id - first.id() - 1)))) {
                return id;
            }
        }
        return first.id();
    }
}
