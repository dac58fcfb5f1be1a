package dev.huck.raft.testkit.check;

import dev.huck.raft.api.internal.Texts;
import dev.huck.raft.core.check.Report;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Every replica of a machine returns the same result for the same command at the same position, and has the same state
 * after it (Raft §5.4.3). The first replica defines what is expected; which of two differing replicas is wrong has to
 * be decided by a person.
 */
public final class ReplicaAgreement {
    private static final int SHOWN = 120;

    private final Report report;
    private final Map<Long, Seen> results = new HashMap<>();
    private final Map<Long, State> states = new HashMap<>();
    private long last;

    private record Seen(String who, String command, String result) {}

    private record State(String who, byte[] bytes) {}

    /**
     * A check.
     *
     * @param report told of violations
     */
    public ReplicaAgreement(Report report) {
        this.report = report;
    }

    /** @return the last position at which any replica applied a command, as {@link AppliedHistory#position} gives it */
    public long last() {
        return last;
    }

    /**
     * A replica has applied a command.
     *
     * @param who the replica's name
     * @param position its position, as {@link AppliedHistory#position} gives it
     * @param command the command
     * @param result its result
     */
    public void applied(String who, long position, String command, String result) {
        last = Math.max(last, position);
        Seen first = results.putIfAbsent(spread(position), new Seen(who, command, result));
        if (first != null && !first.result.equals(result)) {
            report.violated(
                    "replicas agree",
                    "at index " + (position >> 16) + " '" + shown(command) + "' gives " + shown(first.result) + " on "
                            + first.who + " and " + shown(result) + " on " + who
                            + (who.equals(first.who) ? " when it is applied again" : ""));
        }
    }

    /**
     * The machine has thrown an unexpected exception, and the client gets an internal error. This happens on all nodes,
     * so it is not a difference.
     *
     * @param command the command
     * @param thrown the exception
     */
    public void failed(String command, Throwable thrown) {
        StackTraceElement[] trace = thrown.getStackTrace();
        report.violated(
                "commands do not fail",
                "'" + shown(command) + "' throws " + thrown + (trace.length == 0 ? "" : " at " + trace[0])
                        + "; what is wrong with a command is said by a CommandException");
    }

    /**
     * A replica has written its state.
     *
     * @param who the replica's name
     * @param position the last command that it includes; negative if others of its entry may follow
     * @param bytes the state
     */
    public void state(String who, long position, byte[] bytes) {
        State first = states.putIfAbsent(position, new State(who, bytes));
        if (first == null) {
            return;
        }
        int at = Arrays.mismatch(first.bytes, bytes);
        if (at >= 0) {
            report.violated(
                    "replicas agree",
                    "after index " + (Math.abs(position) >> 16) + " the states of " + first.who + " and " + who
                            + " differ, from byte " + at + " of their snapshots on");
        }
    }

    /** Spreads the positions: a hash table would treat small indexes with small ordinals as nearly equal. */
    private static long spread(long position) {
        return position * 0x9e3779b97f4a7c15L;
    }

    private static String shown(String text) {
        return Texts.shortened(text, SHOWN);
    }
}
