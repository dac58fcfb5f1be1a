package dev.huck.runtime.shard;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.command.KeySpec;
import java.util.List;

/** Finds the hash slot of a command's keys. */
final class CommandSlots {
    /** The command has no keys. */
    static final int NONE = -1;

    /** The command has keys in several slots. */
    static final int SEVERAL = -2;

    private CommandSlots() {}

    /** Returns the slot, {@link #NONE} or {@link #SEVERAL}. */
    static int of(CommandSpec spec, Command command) {
        List<KeySpec> keys = spec.keySpecs();
        if (keys.size() == 1 && spec.firstKey() == 1 && spec.lastKey() == 1 && command.count() > 0) {
            return HashSlot.of(command.bytes(0));
        }
        int slot = NONE;
        for (KeySpec where : keys) {
            if (!where.access().contains("not_key")) {
                for (int place : command.keyPlaces(where)) {
                    slot = join(slot, HashSlot.of(command.bytes(place)));
                }
            }
        }
        return slot;
    }

    /** Returns the slot of two commands together. */
    static int join(int slot, int other) {
        if (slot == NONE || other == NONE) {
            return slot == NONE ? other : slot;
        }
        return slot == other ? slot : SEVERAL;
    }
}
