package dev.huck.raft.api;

import dev.huck.raft.api.command.KeySpec;
import java.util.stream.IntStream;

/** Finds the keys among the arguments of a command. */
final class KeyPlaces {
    private KeyPlaces() {}

    static int[] of(KeySpec keys, Command command) {
        int first = keys.keyword().isEmpty() ? keys.begin() : afterKeyword(keys, command);
        if (first < 1 || first > command.count()) {
            return new int[0];
        }
        long end = command.count();
        long to;
        if (keys.counted()) {
            to = first + 1 + (Math.max(0, Math.min(number(command, first), end + 1)) - 1) * keys.step();
            first++;
        } else if (keys.last() >= 0) {
            to = (long) first + keys.last();
        } else if (keys.limit() > 1) {
            to = first + (end + 1 - first) / keys.limit() + keys.last();
        } else {
            to = end + 1 + keys.last();
        }
        if (to > end || to < first) {
            return new int[0];
        }
        return IntStream.iterate(first - 1, place -> place < to, place -> place + keys.step())
                .toArray();
    }

    private static int afterKeyword(KeySpec keys, Command command) {
        int direction = keys.begin() > 0 ? 1 : -1;
        int place = keys.begin() > 0 ? keys.begin() : command.count() + 1 + keys.begin();
        for (; place >= 1 && place <= command.count(); place += direction) {
            if (command.is(place - 1, keys.keyword())) {
                return place + 1;
            }
        }
        return 0;
    }

    private static long number(Command command, int place) {
        try {
            return command.integer(place - 1);
        } catch (CommandException e) {
            return 0;
        }
    }
}
