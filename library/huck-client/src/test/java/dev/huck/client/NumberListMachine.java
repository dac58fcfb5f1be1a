package dev.huck.client;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import java.util.ArrayList;
import java.util.List;

/** A test state machine that holds a list of numbers, in the order in which they were added. */
final class NumberListMachine {
    private final List<Long> numbers = new ArrayList<>();

    static Machine machine() {
        return Machines.json(
                new NumberListMachine(),
                commands -> commands.write("add number", (sums, context, command) -> {
                            sums.numbers.add(command.integer(0));
                            return sums.numbers.size();
                        })
                        .read("count", (sums, context, command) -> sums.numbers.size())
                        .read("numbers", (sums, context, command) -> List.copyOf(sums.numbers)));
    }
}
