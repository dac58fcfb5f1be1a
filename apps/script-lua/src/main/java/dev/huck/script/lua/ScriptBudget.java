package dev.huck.script.lua;

import dev.huck.raft.api.redis.ScriptEngine.Run;
import org.jspecify.annotations.Nullable;

/**
 * Counts the work of the running script, and decides when to collect its garbage and when to stop it. Every quantity
 * here is the same on all nodes. A step is at most about a nanosecond of Redis's time.
 */
final class ScriptBudget {
    /** The bytes of new strings that count as one step. */
    private static final int BYTES_PER_STEP = 16;
    /** The steps for running a library's own code, for which Redis allows half a second. */
    private static final long MAX_LOAD_STEPS = 500_000_000;

    private static final long MAX_LOAD_BYTES = 512 << 20;

    // The garbage between two collections grows with the script's work, because each collection may take longer.
    private static final long MIN_GARBAGE_BYTES = 16 << 20;
    private static final long MAX_GARBAGE_BYTES = 256 << 20;
    /** The bytes that are assumed for each of Lua's instructions; a loop that only creates tables allocates more. */
    private static final int BYTES_PER_INSTRUCTION = 12;
    /** The bytes that are assumed for a value that Java creates, apart from its characters. */
    private static final int BYTES_PER_VALUE = 64;

    private static final int STEPS_PER_VALUE = 10;
    /** After Java has allocated this many bytes, the limits are checked at once. */
    private static final long MAX_UNCHECKED_BYTES = 4 << 20;

    private static final int MAX_STRING_BYTES = 512 << 20;
    /** A command, reply or encoded value of up to this size is allowed regardless of the heap size. */
    private static final int ALWAYS_ALLOWED_BYTES = 1 << 20;

    private @Nullable Run run;
    private long steps;
    /** The estimated bytes of all small objects that the script has created, which a collection must visit. */
    private long objectBytes;

    private long stringBytes;
    private long checkedBytes;
    private long collectedBytes;
    private boolean isWornOut;

    /**
     * Resets the counts for a new script.
     *
     * @param script null when a library runs only to register its functions
     */
    void begin(@Nullable Run script) {
        run = script;
        steps = 0;
        objectBytes = 0;
        stringBytes = 0;
        checkedBytes = 0;
        collectedBytes = 0;
    }

    void end() {
        run = null;
    }

    void chargeSteps(long more) {
        steps += more;
    }

    void chargeInstructions(long count) {
        steps += count;
        objectBytes += BYTES_PER_INSTRUCTION * count;
    }

    void chargeValues(long count) {
        steps += STEPS_PER_VALUE * count;
        objectBytes += BYTES_PER_VALUE * count;
    }

    void chargeBytes(long count) {
        stringBytes += count;
    }

    long steps() {
        return steps + stringBytes / BYTES_PER_STEP;
    }

    boolean isCheckDue() {
        return objectBytes + stringBytes - checkedBytes > MAX_UNCHECKED_BYTES;
    }

    /** Records a check of the limits, and returns whether the script has taken too many steps. */
    boolean checkSteps() {
        checkedBytes = objectBytes + stringBytes;
        return steps() > maxSteps();
    }

    long maxSteps() {
        return run == null ? MAX_LOAD_STEPS : run.maxSteps();
    }

    long maxMemory() {
        return run == null ? MAX_LOAD_BYTES : run.maxMemory();
    }

    /** Returns whether garbage must be collected now, and if so records the collection. */
    boolean beginCollection() {
        long allocated = objectBytes + stringBytes;
        if (allocated - collectedBytes < Math.min(MAX_GARBAGE_BYTES, Math.max(MIN_GARBAGE_BYTES, objectBytes / 2))) {
            return false;
        }
        collectedBytes = allocated;
        wearOut();
        return true;
    }

    /**
     * Marks the sandbox for replacement after this script. A stack overflow changes the depth of the next overflow, a
     * stopped script leaves its hook behind, and a script that has needed a collection may leave much memory.
     */
    void wearOut() {
        isWornOut = true;
    }

    boolean isWornOut() {
        return isWornOut;
    }

    /** Describes the limit that this many bytes on the Java heap would exceed; null if they are within the limits. */
    @Nullable
    String excess(long bytes) {
        long maxBytes = bytes <= ALWAYS_ALLOWED_BYTES ? ALWAYS_ALLOWED_BYTES : maxHeapBytes();
        if (bytes <= maxBytes) {
            return null;
        }
        String advice = maxBytes < MAX_STRING_BYTES
                ? ", which is all that the heap (-Xmx) has room for: split it, or start all nodes with a larger heap"
                : ": split it";
        return "longer than " + (maxBytes >> 20) + " MB" + advice;
    }

    /** Reports an exceeded limit, and returns the error reply. */
    String onLimit(String error) {
        if (run != null) {
            run.onLimit(error);
        }
        return error;
    }

    String errorReply(String error) {
        return run == null ? error : run.errorReply(error);
    }

    /** Returns the maximum size of a command, a reply or an encoded value. */
    long maxHeapBytes() {
        return run == null
                ? ALWAYS_ALLOWED_BYTES
                : Math.max(ALWAYS_ALLOWED_BYTES, Math.min(MAX_STRING_BYTES, run.longest()));
    }
}
