package dev.huck.example.clone.store;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.CommandException;

/**
 * The part of the keys that a state machine holds.
 *
 * @param number the shard's number, from 0
 * @param count the number of shards; 0 in a cluster without shards, and in the default group
 */
public record Shard(int number, int count) {
    public static final Shard NONE = new Shard(0, 0);

    /** Parses the result of {@link #toString}. */
    static Shard parse(String text) {
        if (!text.matches("\\d{1,4}/\\d{1,4}")) {
            throw CommandException.syntax();
        }
        String[] parts = text.split("/");
        return new Shard(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
    }

    public boolean exists() {
        return count > 0;
    }

    public boolean has(int slot) {
        return !exists() || HashSlot.shardOf(slot, count) == number;
    }

    @Override
    public String toString() {
        return number + "/" + count;
    }
}
