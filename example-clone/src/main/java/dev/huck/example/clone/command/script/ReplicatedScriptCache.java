package dev.huck.example.clone.command.script;

import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that {@code EVALSHA} can run. The cache is replicated, so a loaded script survives a change of leader. Of
 * the scripts that were only sent with {@code EVAL}, the most recently used are kept.
 */
public final class ReplicatedScriptCache {
    /** The maximum number of cached scripts that were only sent with {@code EVAL}. */
    private static final int MAX_EVAL_SCRIPTS = 500;

    private static final int MAX_RECENT_BYTES = 16 << 10;

    private static final SharedInstances<Script> SHARED = new SharedInstances<>();

    private final Map<String, Script> loaded = new LinkedHashMap<>();
    /** The scripts that were only sent with {@code EVAL}, least recently used first. */
    private final Map<String, Script> evaluated = new LinkedHashMap<>(16, 0.75f, true);

    /** Recent short scripts of {@code EVAL}, by their length. Not replicated: it only saves computing their names. */
    private final @Nullable Script[] recent = new Script[64];

    /** Returns a script with its name. */
    Script named(byte[] source) {
        int slot = source.length % recent.length;
        Script script = recent[slot];
        if (script == null || !Arrays.equals(script.source(), source)) {
            script = new Script(name(source), source);
            if (source.length <= MAX_RECENT_BYTES) {
                recent[slot] = script;
            }
        }
        return script;
    }

    /** Returns the name of a script, which is the SHA-1 digest of its source code. */
    public static String name(byte[] source) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(source));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // Every Java runtime provides SHA-1.
        }
    }

    /** Only for a log entry, because it makes the script the most recently used one. */
    @Nullable
    Script find(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        Script script = loaded.get(lower);
        return script == null ? evaluated.get(lower) : script;
    }

    /** Like {@link #find}, but changes nothing, so a read may call it. */
    @Nullable
    Script peek(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return evaluated.containsKey(lower)
                ? evaluated.values().stream()
                        .filter(script -> script.name().equals(lower))
                        .findAny()
                        .orElse(null)
                : loaded.get(lower);
    }

    void load(Script script) {
        evaluated.remove(script.name());
        Script shared = shared(script);
        loaded.putIfAbsent(shared.name(), shared);
    }

    private static Script shared(Script script) {
        synchronized (SHARED) {
            Script known = SHARED.get(script.name());
            if (known != null && Arrays.equals(known.source(), script.source())) {
                return known;
            }
            SHARED.put(script.name(), script);
            return script;
        }
    }

    void addEvaluated(Script script) {
        if (loaded.containsKey(script.name())) {
            return;
        }
        Script known = evaluated.get(script.name());
        boolean isKnown = known != null && Arrays.equals(known.source(), script.source());
        if (!isKnown && evaluated.put(script.name(), shared(script)) == null && evaluated.size() > MAX_EVAL_SCRIPTS) {
            evaluated.remove(evaluated.keySet().iterator().next());
        }
    }

    boolean isLoaded(String name) {
        return loaded.containsKey(name);
    }

    /** Returns the scripts that {@code SCRIPT LOAD} has added, by name. */
    Map<String, Script> loaded() {
        return Collections.unmodifiableMap(loaded);
    }

    void unload(String name) {
        loaded.remove(name);
    }

    void clearEvaluated() {
        evaluated.clear();
    }

    int size() {
        return loaded.size() + evaluated.size();
    }

    long sourceBytes() {
        return Stream.concat(loaded.values().stream(), evaluated.values().stream())
                .mapToLong(script -> script.source().length)
                .sum();
    }

    /** Returns a task that undoes the changes from now on. */
    Runnable savepoint() {
        Map<String, Script> loadedBefore = new LinkedHashMap<>(loaded);
        Map<String, Script> evaluatedBefore = new LinkedHashMap<>(evaluated);
        return () -> {
            clear();
            loaded.putAll(loadedBefore);
            evaluated.putAll(evaluatedBefore);
        };
    }

    void clear() {
        loaded.clear();
        evaluated.clear();
    }

    /** A copy of the source code of all cached scripts, for a snapshot. */
    public record CapturedScriptCache(List<byte[]> loaded, List<byte[]> evaluated) {
        boolean isEmpty() {
            return loaded.isEmpty() && evaluated.isEmpty();
        }

        void write(DataOutput out) throws IOException {
            ReplicatedScriptCache.write(loaded, out);
            ReplicatedScriptCache.write(evaluated, out);
        }
    }

    CapturedScriptCache capture() {
        return new CapturedScriptCache(sources(loaded), sources(evaluated));
    }

    private static List<byte[]> sources(Map<String, Script> scripts) {
        return scripts.values().stream().map(Script::source).toList();
    }

    /** Restores the cache from a snapshot. Returns false if the snapshot has no section for scripts. */
    boolean restore(DataInput in) throws IOException {
        List<byte[]> first;
        try {
            first = read(in);
        } catch (EOFException e) {
            return false;
        }
        first.forEach(source -> load(new Script(name(source), source)));
        read(in).forEach(source -> addEvaluated(new Script(name(source), source)));
        return true;
    }

    /** Writes the number of scripts (32 bits), then the length (32 bits) and bytes of each script. */
    static void write(List<byte[]> sources, DataOutput out) throws IOException {
        out.writeInt(sources.size());
        for (byte[] source : sources) {
            out.writeInt(source.length);
            out.write(source);
        }
    }

    static List<byte[]> read(DataInput in) throws IOException {
        List<byte[]> sources = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            int length = in.readInt();
            if (length < 0 || length > StoredValue.MAX_LENGTH) {
                throw new IOException("a script of " + length + " bytes in the snapshot");
            }
            byte[] source = new byte[length];
            in.readFully(source);
            sources.add(source);
        }
        return sources;
    }
}
