package dev.huck.system.engine;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;

/** A counter, for tests in which the choice of state machine does not matter. */
final class TicketCounterMachine {
    private long last;

    static Machine machine() {
        return Machines.json(
                new TicketCounterMachine(),
                commands -> commands.write("ticket", (state, context, command) -> ++state.last));
    }
}
