package dev.huck.example.clone.store;

import dev.huck.common.HashSlot;
import dev.huck.common.Texts;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.command.KeySpec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transactions and scripts that a cluster with shards would refuse, and keeps an example of each kind of refused command. State
 * machine thread only, unless stated otherwise.
 */
public final class CrossSlotCheck {
    private static final int MAX_FINDINGS = 200;
    private static final int MAX_NAMES = 4;
    private static final int MAX_KEY_CHARS = 60;

    /** @param findings an example by the kind of command, in the order of their discovery */
    public record State(boolean isOn, Map<String, String> findings) {
        public static final State OFF = new State(false, Map.of());

        public void write(DataOutput out) throws IOException {
            out.writeBoolean(isOn);
            out.writeInt(findings.size());
            for (Map.Entry<String, String> finding : findings.entrySet()) {
                out.writeUTF(finding.getKey());
                out.writeUTF(finding.getValue());
            }
        }
    }

    /** The keys of one command, transaction or script. */
    public static final class Keys {
        private byte @Nullable [] first;
        private byte @Nullable [] inOtherSlot;

        public void add(byte[] key) {
            if (first == null) {
                first = key;
            } else if (inOtherSlot == null && HashSlot.of(key) != HashSlot.of(first)) {
                inOtherSlot = key;
            }
        }

        public Keys add(CommandSpec spec, Command command) {
            for (KeySpec where : spec.arity().accepts(command.count()) ? spec.keySpecs() : List.<KeySpec>of()) {
                if (!where.access().contains("not_key")) {
                    IntStream.of(command.keyPlaces(where))
                            .mapToObj(command::bytes)
                            .forEach(this::add);
                }
            }
            return this;
        }

        /** Names two keys in different slots; null if there are none. */
        public @Nullable String example() {
            return first == null || inOtherSlot == null
                    ? null
                    : "keys in several slots, such as " + quote(first) + " and " + quote(inOtherSlot);
        }

        private static String quote(byte[] key) {
            String text = new String(key, 0, Math.min(key.length, 4 * MAX_KEY_CHARS), StandardCharsets.UTF_8);
            return "'" + Texts.shortened(text, MAX_KEY_CHARS).replaceAll("\\p{Cc}", "?") + "'";
        }
    }

    private volatile State state = State.OFF;

    /** The keys and the command names of the running write; null while the check is off. */
    private @Nullable Keys running;

    private final Set<String> names = new LinkedHashSet<>();

    /** Thread-safe. */
    public State capture() {
        return state;
    }

    public void start() {
        state = new State(true, Map.of());
    }

    public void stop() {
        state = new State(false, state.findings());
    }

    public void add(String kind, String example) {
        if (state.isOn()
                && state.findings().size() < MAX_FINDINGS
                && !state.findings().containsKey(kind)) {
            Map<String, String> findings = new LinkedHashMap<>(state.findings());
            findings.put(kind, example);
            state = new State(true, Collections.unmodifiableMap(findings));
        }
    }

    /** Wraps a write handler, so that the keys of all commands of a transaction or script are compared. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            if (!state.isOn() || running != null) {
                handler.run(context, command, reply);
                return;
            }
            Keys keys = new Keys();
            running = keys;
            try {
                handler.run(context, command, reply);
            } finally {
                String example = keys.example();
                if (example != null) {
                    add(
                            (command.name().contains("transaction") ? "a transaction with " : "a script with ")
                                    + String.join(", ", names),
                            example);
                }
                running = null;
                names.clear();
            }
        };
    }

    void onNestedCommand(@Nullable CommandSpec spec, Command command) {
        if (running != null && spec != null) {
            running.add(spec, command);
            addName(command.name());
            if (command.name().matches("keys|scan|randomkey|dbsize|flushall|flushdb")) {
                add(command.name().toUpperCase(Locale.ROOT) + " in a transaction or script", "concerns all shards");
            }
        }
    }

    /** With shards, a script's declared keys choose its shard. */
    public void onScriptCommand(List<byte[]> declared, CommandSpec spec, Command command) {
        byte[] used = new Keys().add(spec, command).first;
        if (running != null && !declared.isEmpty()) {
            running.add(declared.get(0));
        } else if (running != null && used != null) {
            add(
                    "a script with " + command.name().toUpperCase(Locale.ROOT) + " and without KEYS",
                    "undeclared keys, such as " + Keys.quote(used));
        }
    }

    public void onWatchedKey(byte[] key) {
        if (running != null) {
            running.add(key);
            addName("watch");
        }
    }

    private void addName(String name) {
        if (names.size() < MAX_NAMES) {
            names.add(name.toUpperCase(Locale.ROOT));
        }
    }

    public void restore(DataInput in) throws IOException {
        boolean isOn = in.readBoolean();
        Map<String, String> findings = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            findings.put(in.readUTF(), in.readUTF());
        }
        state = new State(isOn, Collections.unmodifiableMap(findings));
    }
}
