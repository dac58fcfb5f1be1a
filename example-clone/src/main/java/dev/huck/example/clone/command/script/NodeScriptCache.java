package dev.huck.example.clone.command.script;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Sharding.CachedScript;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that this node's clients have sent with {@code EVAL}. Only one shard has run such a script, while the client may name it in a
 * command for any shard. Not replicated. Thread-safe.
 */
public final class NodeScriptCache {
    private static final int MAX_SCRIPTS = 500;
    private static final long MAX_BYTES = 16 << 20;

    /** A shard may evict a script or be restored, so a confirmation counts only for this time. */
    private static final long CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** By their names, the least recently used first. */
    private final Map<String, Entry> scripts = new LinkedHashMap<>(16, 0.75f, true);

    /** Recent scripts by their length, which saves computing their names. */
    private final @Nullable Entry[] recent = new Entry[64];

    private long bytes;

    private static final class Entry implements CachedScript {
        final String name;
        final byte[] source;
        private final Map<Integer, Long> confirmedAt = new ConcurrentHashMap<>();

        Entry(byte[] source) {
            this.name = ReplicatedScriptCache.name(source);
            this.source = source;
        }

        @Override
        public byte[] source() {
            return source;
        }

        @Override
        public boolean isDue(int shard, long now) {
            Long at = confirmedAt.get(shard);
            return at == null || now - at > CONFIRMATION_NANOS;
        }

        @Override
        public void confirm(int shard, long now) {
            confirmedAt.put(shard, now);
        }
    }

    /** See {@link dev.huck.raft.api.Sharding#scriptsOf}. */
    public List<CachedScript> scriptsOf(Command command) {
        return switch (command.name()) {
            case "eval", "eval_ro" -> {
                add(command.bytes(0));
                yield List.of();
            }
            case "evalsha", "evalsha_ro" -> find(command, 0, 1);
            case "script" -> command.is(0, "exists") ? find(command, 1, command.count()) : List.of();
            default -> List.of();
        };
    }

    private synchronized List<CachedScript> find(Command command, int from, int to) {
        List<CachedScript> found = new ArrayList<>(1);
        for (int i = from; i < to && !scripts.isEmpty(); i++) {
            Entry entry = scripts.get(command.string(i).toLowerCase(Locale.ROOT));
            if (entry != null) {
                found.add(entry);
            }
        }
        return found;
    }

    private synchronized void add(byte[] source) {
        if (source.length > MAX_BYTES) {
            return;
        }
        Entry known = recent[source.length % recent.length];
        Entry entry = known != null && Arrays.equals(known.source, source) ? known : new Entry(source);
        Entry cached = scripts.putIfAbsent(entry.name, entry);
        recent[source.length % recent.length] = cached == null ? entry : cached;
        bytes += cached == null ? source.length : 0;
        while (scripts.size() > MAX_SCRIPTS || bytes > MAX_BYTES) {
            Entry oldest = scripts.values().iterator().next();
            scripts.remove(oldest.name);
            bytes -= oldest.source.length;
            recent[oldest.source.length % recent.length] = null;
        }
    }

    synchronized void clear() {
        scripts.clear();
        Arrays.fill(recent, null);
        bytes = 0;
    }
}
