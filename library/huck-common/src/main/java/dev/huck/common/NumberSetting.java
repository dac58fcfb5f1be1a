package dev.huck.common;

import dev.huck.raft.api.spi.LiveSetting;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** A run-time setting that is an integer within a range. Other values are rejected with Redis's error messages. */
public record NumberSetting(String name, long least, long most, LongSupplier now, LongConsumer set)
        implements LiveSetting {
    @Override
    public String value() {
        return Long.toString(now.getAsLong());
    }

    @Override
    public Runnable change(String text) {
        long wanted;
        try {
            wanted = Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("argument couldn't be parsed into an integer", e);
        }
        if (wanted < least || wanted > most) {
            throw new IllegalArgumentException("argument must be between " + least + " and " + most + " inclusive");
        }
        return () -> set.accept(wanted);
    }
}
