package dev.huck.example.clone.command.blocking;

import dev.huck.example.clone.command.support.NumKeysArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/**
 * The parsed arguments of {@code LMPOP}, {@code ZMPOP} and their blocking variants.
 *
 * @param keys the positions of the keys among the arguments
 * @param fromStart whether elements are popped from the start of the collection
 * @param count the maximum number of elements to pop
 */
public record MultiPopArguments(NumKeysArgument keys, boolean fromStart, long count) {

    /**
     * Parses the arguments of a multi-key pop.
     *
     * @param at the index of the {@code numkeys} argument
     * @param start the keyword for the start of the collection, such as {@code LEFT}
     * @param end the keyword for the end of the collection, such as {@code RIGHT}
     */
    public static MultiPopArguments of(Command command, int at, String start, String end) {
        NumKeysArgument keys = NumKeysArgument.ofPop(command, at);
        int from = keys.end();
        if (from == command.count() || !(command.is(from, start) || command.is(from, end))) {
            throw CommandException.syntax();
        }
        long count = 1;
        if (from + 1 < command.count()) {
            if (!command.is(from + 1, "count") || from + 2 == command.count()) {
                throw CommandException.syntax();
            }
            count = NumKeysArgument.atLeastOne(command, from + 2, "ERR count should be greater than 0");
            if (from + 3 < command.count()) {
                throw CommandException.syntax();
            }
        }
        return new MultiPopArguments(keys, command.is(from, start), count);
    }
}
