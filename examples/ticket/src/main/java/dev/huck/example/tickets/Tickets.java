package dev.huck.example.tickets;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.server.HuckServer;

/** Hands out each number exactly once, whichever node fails. */
public final class Tickets {
    private long last;

    static Machine machine() {
        return Machines.json(
                new Tickets(), commands -> commands.write("ticket", (state, context, command) -> ++state.last));
    }

    public static void main(String[] arguments) {
        HuckServer.of("ticket", Tickets::machine).run(arguments);
    }
}
