package dev.huck.example.clone.store;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.example.clone.version.Redis74Syntax;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.StateChecksum;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings that change the behaviour of commands and are therefore part of the replicated state.
 *
 * @param events the classes of keyspace events that {@link KeyspaceNotifier} publishes
 * @param maxMemory the limit on the data size in bytes; 0 for no limit
 * @param policy decides which keys are evicted at the memory limit
 * @param samples the number of keys that are sampled to choose one key for eviction
 * @param streamBlock the maximum number of entries in one of the {@code StreamTrimBlocks}; 0 for no limit
 * @param heapSize the heap size of a node in bytes, for {@link CommandHeapGuard}; 0 if unknown
 * @param redeliverAfter the milliseconds after which popped elements are pushed back unless the client's node has
 *     confirmed the reply; see {@link #redeliverAfter(int)}
 * @param scriptMaxSteps the steps after which a script is stopped even if it has written
 * @param scriptMaxMemory the bytes of memory above which a script is stopped even if it has written; 0 to follow the
 *     heap size
 * @param shard the keys that this state machine holds; clients can neither see nor change this setting, nor the
 *     following ones
 * @param grants the parts of their memory that the nodes allow this group
 * @param scriptFlushes counts {@code SCRIPT FLUSH}, so that a shard learns when to forget the scripts of {@code EVAL}
 * @param isRedeliveryChosen whether {@code redeliver-after} was set under {@link CommandVersionGate#HUCK_2_VERSION}
 */
public record ReplicatedSettings(
        String events,
        long maxMemory,
        EvictionPolicy policy,
        int samples,
        long streamBlock,
        long heapSize,
        long redeliverAfter,
        long scriptMaxSteps,
        long scriptMaxMemory,
        Shard shard,
        MemoryGrants grants,
        long scriptFlushes,
        boolean isRedeliveryChosen) {
    public static final String EVENTS = "notify-keyspace-events";
    public static final String MAX_MEMORY = "maxmemory";
    public static final String POLICY = "maxmemory-policy";
    static final String SAMPLES = "maxmemory-samples";
    public static final String STREAM_BLOCK = "stream-node-max-entries";
    public static final String HEAP_SIZE = "heap-size";
    public static final String REDELIVER_AFTER = "redeliver-after";
    private static final String SCRIPT_MAX_STEPS = "script-max-steps";
    private static final String SCRIPT_MAX_MEMORY = "script-max-memory";
    public static final String SHARD = "shard";
    public static final String GRANTS = "memory-grants";
    public static final String SCRIPT_FLUSHES = "script-flushes";
    public static final String REDELIVERY_CHOSEN = "redelivery-chosen";

    /** Why a cluster can't both evict keys and take a copy. */
    public static final String EVICTS_COPY = "a cluster that evicts keys would lose some of those that import or follow"
            + " copies: keep its maxmemory at 0 until it accepts writes";

    private static final Set<String> HIDDEN = Set.of(SHARD, GRANTS, SCRIPT_FLUSHES, REDELIVERY_CHOSEN);

    /** The default is 10 eviction samples. Redis samples only 5 keys, but it also keeps a pool of good candidates. */
    public static final ReplicatedSettings DEFAULT = new ReplicatedSettings(
            "",
            0,
            EvictionPolicy.NOEVICTION,
            10,
            100,
            0,
            30_000,
            100_000_000_000L,
            0,
            Shard.NONE,
            MemoryGrants.NONE,
            0,
            false);

    private static final long MIN_SCRIPT_STEPS = 1_000_000;
    private static final int MAX_SAMPLES = 64;
    /** A shorter timeout would expire before a healthy node has confirmed a pop, and was probably meant in seconds. */
    private static final long MIN_REDELIVERY_MILLIS = 1000;

    private static final long MAX_REDELIVERY_MILLIS = 86_400_000;
    private static final Pattern SIZE = Pattern.compile("(\\d{1,19})([kmg]?)(b?)");

    /** The values of {@code maxmemory-policy}. */
    public enum EvictionPolicy {
        VOLATILE_LRU,
        VOLATILE_LFU,
        VOLATILE_RANDOM,
        VOLATILE_TTL,
        ALLKEYS_LRU,
        ALLKEYS_LFU,
        ALLKEYS_RANDOM,
        NOEVICTION;

        public final String title = name().toLowerCase(Locale.ROOT).replace('_', '-');
        /** Whether only keys with a TTL may be evicted. */
        public final boolean isVolatile = title.startsWith("volatile");

        public final boolean isLfu = title.endsWith("lfu");
        /** Whether the policy is LRU or LFU, and so needs {@link KeyAccessStats}. */
        public final boolean tracksAccess = isLfu || title.endsWith("lru");
    }

    /** Returns the name and value of each setting, as {@code CONFIG GET} shows them. */
    public Map<String, String> all() {
        return Map.of(
                EVENTS,
                events,
                MAX_MEMORY,
                Long.toString(maxMemory),
                POLICY,
                policy.title,
                SAMPLES,
                Integer.toString(samples),
                STREAM_BLOCK,
                Long.toString(streamBlock),
                HEAP_SIZE,
                Long.toString(heapSize),
                REDELIVER_AFTER,
                Long.toString(redeliverAfter),
                SCRIPT_MAX_STEPS,
                Long.toString(scriptMaxSteps),
                SCRIPT_MAX_MEMORY,
                Long.toString(scriptMaxMemory));
    }

    /** Returns the settings for a snapshot, which omits the newer settings at their defaults. */
    Map<String, String> stored() {
        Map<String, String> stored = new TreeMap<>(all());
        Redis74Syntax.SETTINGS.forEach(name -> stored.remove(name, DEFAULT.all().get(name)));
        if (shard.exists()) {
            stored.put(SHARD, shard.toString());
        }
        if (!grants.isEmpty()) {
            stored.put(GRANTS, grants.toString());
        }
        if (scriptFlushes != 0) {
            stored.put(SCRIPT_FLUSHES, Long.toString(scriptFlushes));
        }
        if (isRedeliveryChosen) {
            stored.put(REDELIVERY_CHOSEN, "yes");
        }
        return stored;
    }

    /** Adds the settings that a snapshot has, so a release with a new setting agrees while that is at its default. */
    public void addTo(StateChecksum checksum) {
        StateChecksum.Part part = checksum.part("settings");
        stored().forEach((name, value) -> part.add(name + "=" + value));
    }

    /** Returns {@code redeliver-after} under a command version; 0 for never. Snapshots hold the default of 1.0.0 as if it had been set. */
    public long redeliverAfter(int version) {
        boolean isDefault = !isRedeliveryChosen && redeliverAfter == DEFAULT.redeliverAfter;
        return isDefault && version >= CommandVersionGate.HUCK_2_VERSION ? 0 : redeliverAfter;
    }

    /** Whether keys are evicted when the data grows. */
    public boolean evicts() {
        return maxMemory != 0 && policy != EvictionPolicy.NOEVICTION;
    }

    /** Returns a word that changes with {@code maxmemory} and its policy. */
    public String evictionSettings() {
        return maxMemory + "/" + policy.title;
    }

    /** Returns {@code maxmemory}, or a shard's part of it; 0 for no limit. */
    public long grantedMaxMemory() {
        return Math.min(maxMemory, grants.maxMemory(evictionSettings()));
    }

    /** Returns a copy with the changes from a command whose arguments alternate between names and values. */
    public ReplicatedSettings with(Command changes) {
        if (changes.count() % 2 != 0) {
            throw CommandException.syntax();
        }
        ReplicatedSettings changed = this;
        for (int i = 0; i < changes.count(); i += 2) {
            changed = changed.with(changes.string(i).toLowerCase(Locale.ROOT), changes.string(i + 1));
        }
        return changed;
    }

    /**
     * Returns a copy in which one setting is changed.
     *
     * @throws CommandException with the error text of Redis if the value is invalid
     */
    public ReplicatedSettings with(String name, String value) {
        if (!all().containsKey(name) && !HIDDEN.contains(name)) {
            throw new CommandException("ERR there is no such setting");
        }
        return new ReplicatedSettings(
                name.equals(EVENTS) ? KeyspaceNotifier.normalizeClasses(value) : events,
                name.equals(MAX_MEMORY) ? size(name, value) : maxMemory,
                name.equals(POLICY) ? policy(value) : policy,
                name.equals(SAMPLES) ? samples(value) : samples,
                name.equals(STREAM_BLOCK) ? streamBlock(value) : streamBlock,
                name.equals(HEAP_SIZE) ? size(name, value) : heapSize,
                name.equals(REDELIVER_AFTER) ? redeliverAfter(value) : redeliverAfter,
                name.equals(SCRIPT_MAX_STEPS) ? scriptSteps(value) : scriptMaxSteps,
                name.equals(SCRIPT_MAX_MEMORY) ? size(name, value) : scriptMaxMemory,
                name.equals(SHARD) ? Shard.parse(value) : shard,
                name.equals(GRANTS) ? MemoryGrants.parse(value) : grants,
                name.equals(SCRIPT_FLUSHES) ? size(name, value) : scriptFlushes,
                name.equals(REDELIVERY_CHOSEN) || isRedeliveryChosen);
    }

    private static long scriptSteps(String value) {
        if (!value.matches("\\d{1,18}") || Long.parseLong(value) < MIN_SCRIPT_STEPS) {
            throw invalidValue(SCRIPT_MAX_STEPS, "argument must be a number of at least " + MIN_SCRIPT_STEPS);
        }
        return Long.parseLong(value);
    }

    /** Parses a memory size. As in Redis, 1k is 1,000 bytes and 1kb is 1,024 bytes. */
    public static long size(String name, String value) {
        Matcher size = SIZE.matcher(value.toLowerCase(Locale.ROOT));
        if (size.matches()) {
            long unit = 1;
            for (int i = size.group(2).isEmpty() ? 0 : "kmg".indexOf(size.group(2)) + 1; i > 0; i--) {
                unit *= size.group(3).isEmpty() ? 1000 : 1024;
            }
            // The number is negative if it overflows a signed long.
            long number = Long.parseUnsignedLong(size.group(1));
            if (number >= 0 && number <= Long.MAX_VALUE / unit) {
                return number * unit;
            }
        }
        throw invalidValue(name, "argument must be a memory value");
    }

    private static EvictionPolicy policy(String value) {
        for (EvictionPolicy each : EvictionPolicy.values()) {
            if (each.title.equalsIgnoreCase(value)) {
                return each;
            }
        }
        String all =
                Arrays.stream(EvictionPolicy.values()).map(each -> each.title).collect(Collectors.joining(", "));
        throw invalidValue(POLICY, "argument(s) must be one of the following: " + all);
    }

    private static int samples(String value) {
        int samples = value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
        if (samples < 1 || samples > MAX_SAMPLES) {
            throw invalidValue(SAMPLES, "argument must be between 1 and " + MAX_SAMPLES + " inclusive");
        }
        return samples;
    }

    private static long streamBlock(String value) {
        if (!value.matches("\\d{1,18}")) {
            throw invalidValue(STREAM_BLOCK, "argument must be between 0 and " + Long.MAX_VALUE + " inclusive");
        }
        return Long.parseLong(value);
    }

    private static long redeliverAfter(String value) {
        long millis = value.matches("\\d{1,18}") ? Long.parseLong(value) : -1;
        if (millis != 0 && (millis < MIN_REDELIVERY_MILLIS || millis > MAX_REDELIVERY_MILLIS)) {
            throw invalidValue(
                    REDELIVER_AFTER,
                    "argument must be 0, or between " + MIN_REDELIVERY_MILLIS + " and " + MAX_REDELIVERY_MILLIS
                            + " milliseconds");
        }
        return millis;
    }

    static CommandException invalidValue(String name, String why) {
        return new CommandException("ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why);
    }
}
