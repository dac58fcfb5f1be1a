package dev.huck.raft.testkit.check;

import dev.huck.common.Texts;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that every replica of a state machine returns the same result for the same command at the same position, and
 * has the same state afterwards (Raft §5.4.3). The first replica defines the expected result; the check cannot tell
 * which of two differing replicas is wrong.
 */
public final class DeterminismCheck {
    /** The name of the invariant. */
    public static final String REPLICAS_AGREE = "replicas agree";

    /** Part of the report of a state on disk that differs. */
    public static final String OTHER_DISK_STATE = "has another state than ";

    /** Reads run on one node only, so a read that changes the state makes the nodes differ. */
    public static final String READ_HINT = "; does a read change the state, or is a write not deterministic?";

    /** Follows the report of checksums that differ although the snapshots are equal. */
    public static final String CHECKSUM_HINT =
            "; comparableState must leave out what may differ between correct replicas, and a snapshot must have the rest";

    private static final int MAX_SHOWN_CHARS = 120;

    private final InvariantViolationReporter report;
    private final Map<Long, FirstResult> results = new HashMap<>();
    private final Map<Long, FirstState> states = new HashMap<>();
    private final Map<Long, FirstChecksum> checksums = new HashMap<>();
    private long last;

    private record FirstResult(String replica, String command, String result) {}

    private record FirstState(String replica, byte[] bytes) {}

    private record FirstChecksum(String replica, StateChecksum checksum) {}

    public DeterminismCheck(InvariantViolationReporter report) {
        this.report = report;
    }

    /** Returns the last position at which any replica applied a command, encoded by {@link StateMachineSafetyCheck#position}. */
    public long last() {
        return last;
    }

    /**
     * Compares the result of a command on one replica with the first result at that position.
     *
     * @param replica the replica's name
     * @param position the command's position, encoded by {@link StateMachineSafetyCheck#position}
     */
    public void applied(String replica, long position, String command, String result) {
        last = Math.max(last, position);
        FirstResult first = results.putIfAbsent(spread(position), new FirstResult(replica, command, result));
        if (first != null && !first.result.equals(result)) {
            // Long results are shown from shortly before their first difference.
            int from = Arrays.mismatch(first.result.toCharArray(), result.toCharArray()) - MAX_SHOWN_CHARS / 2;
            report.violated(
                    REPLICAS_AGREE,
                    "at index " + (position >> 16) + " '" + shown(command) + "' gives " + shown(first.result, from)
                            + " on "
                            + first.replica + " and " + shown(result, from) + " on " + replica
                            + (replica.equals(first.replica) ? " when it is applied again" : "") + READ_HINT);
        }
    }

    /**
     * Reports that the state machine has thrown an unexpected exception, so that the client gets an internal error. All
     * replicas throw alike, so comparing them would not reveal the exception.
     */
    public void failed(String command, Throwable thrown) {
        StackTraceElement[] trace = thrown.getStackTrace();
        report.violated(
                "commands do not fail",
                "'" + shown(command) + "' throws " + thrown + (trace.length == 0 ? "" : " at " + trace[0])
                        + "; report an invalid command with a CommandException");
    }

    /**
     * Compares a replica's serialized state with the first state recorded at that position.
     *
     * @param replica the replica's name
     * @param position the position of the last command in the state; negated if more commands of the same entry may
     *     follow
     * @param bytes the serialized state
     */
    public void state(String replica, long position, byte[] bytes) {
        FirstState first = states.putIfAbsent(position, new FirstState(replica, bytes));
        if (first != null && !Arrays.equals(first.bytes, bytes)) {
            report.violated(
                    REPLICAS_AGREE,
                    "after index " + (Math.abs(position) >> 16) + " the states of " + first.replica + " and " + replica
                            + " differ " + StateDifference.describe(first.bytes, bytes) + READ_HINT);
        }
    }

    /** Compares a replica's snapshot with the snapshot of a copy that was restored from it. */
    public void restored(String replica, long position, byte[] original, byte[] copy) {
        if (!Arrays.equals(original, copy)) {
            report.violated(
                    REPLICAS_AGREE,
                    "after index " + (Math.abs(position) >> 16) + " the states of " + replica
                            + " and a copy restored from its snapshot differ "
                            + StateDifference.describe(original, copy)
                            + "; does restore read all that the snapshot has written?");
        }
    }

    /** Reports a field or a read in which a replica differs from a copy that was restored from its snapshot. */
    public void restoreChanged(String replica, long position, String difference) {
        report.violated(
                "a restore changes nothing",
                "after index " + (Math.abs(position) >> 16) + " on " + replica + ", " + difference);
    }

    /** Like {@link #state}, for the checksum that real replicas compare. */
    public void checksum(String replica, long position, StateChecksum checksum) {
        FirstChecksum first = checksums.putIfAbsent(position, new FirstChecksum(replica, checksum));
        if (first != null) {
            requireEqual(position, first.replica + " and " + replica, first.checksum, checksum);
        }
    }

    /** Compares a replica's checksum with the checksum of a copy that was restored from its snapshot. */
    public void restored(String replica, long position, StateChecksum original, StateChecksum copy) {
        requireEqual(position, replica + " and a copy restored from its snapshot", original, copy);
    }

    private void requireEqual(long position, String replicas, StateChecksum one, StateChecksum other) {
        one.firstDifference(other)
                .ifPresent(part -> report.violated(
                        REPLICAS_AGREE,
                        "after index " + (Math.abs(position) >> 16) + " the checksums of " + replicas + " differ in '"
                                + part + "'" + CHECKSUM_HINT));
    }

    /**
     * Scrambles a position for use as a hash key, because positions with small indexes and small ordinals would
     * collide.
     */
    private static long spread(long position) {
        return position * 0x9e3779b97f4a7c15L;
    }

    private static String shown(String text) {
        return Texts.shortened(text, MAX_SHOWN_CHARS);
    }

    private static String shown(String text, int from) {
        return from <= 0 ? shown(text) : "..." + shown(text.substring(from));
    }
}
