package dev.huck.runtime.redis;

import dev.huck.raft.api.spi.LiveSetting;
import dev.huck.runtime.memory.HeapMonitor;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The commands that a node accepts however full its heap is, for a state machine that does not say which commands free memory. */
public record AdmittedCommandsSetting(HeapMonitor heap) implements LiveSetting {
    @Override
    public String name() {
        return "admit-when-full";
    }

    @Override
    public String value() {
        return String.join(" ", new TreeSet<>(heap.admittedCommands()));
    }

    @Override
    public Runnable change(String text) {
        Set<String> names = Arrays.stream(text.toLowerCase(Locale.ROOT).split("[\\s,]+"))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
        return () -> heap.admit(names);
    }
}
