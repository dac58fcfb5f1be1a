package dev.huck.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;

/** A state machine whose write {@code emit count} emits the next numbers, from 1, and returns the last number. */
final class NumberEmitter {
    private long last;

    static Machine machine() {
        return withPrefix("");
    }

    static Machine withPrefix(String prefix) {
        return Machines.json(
                new NumberEmitter(),
                commands -> commands.write("emit count", (state, context, command) -> {
                    for (long i = command.integer(0); i > 0; i--) {
                        context.emit((prefix + ++state.last).getBytes(UTF_8));
                    }
                    return state.last;
                }));
    }
}
