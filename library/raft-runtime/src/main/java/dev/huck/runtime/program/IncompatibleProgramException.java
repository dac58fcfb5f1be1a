package dev.huck.runtime.program;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.VersionRange;
import dev.huck.runtime.env.ReplicaIdentity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown when the running program does not fit the cluster's log or schema. The message names the way out. */
public final class IncompatibleProgramException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MAX_QUOTED_CHARS = 300;

    private IncompatibleProgramException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** The program would not accept a write that another program has logged. */
    public static IncompatibleProgramException unreadable(
            Command command, long index, int ordinal, String reason, @Nullable Throwable cause) {
        return new IncompatibleProgramException(
                "this program can't read " + describe(command, index, ordinal) + ", which the cluster has accepted ("
                        + shorten(reason) + "). If a newer program wrote the entry, update this node. Otherwise start"
                        + " the previous program again, and keep the command as it was until it is retired",
                cause);
    }

    /** The program has dropped the version under which a write was logged. */
    public static IncompatibleProgramException versionDropped(
            Command command, long index, int ordinal, int version, VersionRange supported) {
        return new IncompatibleProgramException(
                describe(command, index, ordinal) + " has version " + version + ", and this program supports only "
                        + supported + ". Start a program that supports both versions, which takes a snapshot after the"
                        + " last such entry. A node that was joining then joins again with an empty directory",
                null);
    }

    /** The program is older than a configuration entry requires. */
    public static IncompatibleProgramException versionUnknown(long index, int version, VersionRange supported) {
        return new IncompatibleProgramException(
                "version " + version + " of the machine's commands is in use from entry " + index
                        + " on, and this build knows them up to " + supported.newest() + "; update this node",
                null);
    }

    /**
     * A replay has accepted a write that was refused when it was first applied, or the reverse.
     *
     * @param error the error of the replay; null if the replay has accepted the write
     * @param files the files that record the first outcome
     */
    static IncompatibleProgramException outcomeChanged(
            Command command, long index, int ordinal, @Nullable String error, String files) {
        String change = error == null
                ? " was refused when it was first applied, but this program accepts it"
                : " was accepted when it was first applied, but this program refuses it (" + shorten(error) + ")";
        return replayDiffers(describe(command, index, ordinal) + change, files);
    }

    /** A replay has accepted a write again, but with another result. */
    static IncompatibleProgramException resultChanged(Command command, long index, int ordinal, String files) {
        return replayDiffers(
                describe(command, index, ordinal)
                        + " had another result when it was first applied than with this program",
                files);
    }

    /** A replay has repeated all results, but has left another state. */
    static IncompatibleProgramException stateChanged(String part, long index, String files) {
        return replayDiffers(
                "the writes up to entry " + index + " of the log left another value in '" + shorten(part)
                        + "' when they were first applied than with this program",
                files);
    }

    /** A changed program would replay a write whose effect can't be compared. */
    static IncompatibleProgramException codeChanged(Command command, long index, int ordinal, String files) {
        return new IncompatibleProgramException(
                "the code of this program's writes has changed without a new version, and no checksum shows that "
                        + describe(command, index, ordinal)
                        + " has the same effect as before the crash. Start the previous"
                        + " program again, and stop it cleanly before you start this one. To replay the writes with this"
                        + " program all the same, delete " + files,
                null);
    }

    private static IncompatibleProgramException replayDiffers(String difference, String files) {
        return new IncompatibleProgramException(
                difference + ". Start the previous program again, and let the new"
                        + " behaviour depend on context.version(); see 'Changing a program' in the guide. If the program"
                        + " is unchanged, it is not deterministic, or a read changes its state. To continue with the"
                        + " new outcome and thus with other data, delete " + files,
                null);
    }

    /** The program contradicts the recorded schema. */
    static IncompatibleProgramException conflicts(List<String> conflicts) {
        return new IncompatibleProgramException(
                "this program contradicts the one that the cluster ran before. " + String.join(" ", conflicts), null);
    }

    /** The program contradicts a schema that was recorded once this node was no longer a member. */
    public static IncompatibleProgramException removed(IncompatibleProgramException conflicts) {
        return new IncompatibleProgramException(
                "this node was removed, and the remaining members run another program. To add it again, empty its"
                        + " directory and start it with their program",
                conflicts);
    }

    /** A node that joins can't load the snapshot that it was sent. */
    public static IncompatibleProgramException unreadableFirstSnapshot(Exception cause) {
        return new IncompatibleProgramException(
                "this node can't load the cluster's snapshot, which is left unchanged: " + cause.getMessage(), cause);
    }

    /** Returns the failure of a start whose state machine can't be restored. A snapshot does not name its program. */
    public static HuckException unreadableSnapshot(Exception cause) {
        return new HuckException.StartFailed(
                "MACHINE the machine can't be restored from its snapshot, which is left unchanged (check that the"
                        + " directory is not that of another program): " + cause,
                cause);
    }

    /**
     * Returns the failure with which the node stops.
     *
     * @param replica null for the default group
     */
    public HuckException toFailure(@Nullable ReplicaIdentity replica) {
        String group = replica == null ? "" : "in the group '" + replica.group() + "', ";
        return new HuckException.StartFailed("ERR " + group + getMessage(), this);
    }

    /** Whether a node or a replica has stopped with the result of {@link #toFailure}. */
    public static boolean isCauseOf(Throwable failure) {
        return failure.getCause() instanceof IncompatibleProgramException;
    }

    private static String describe(Command command, long index, int ordinal) {
        // A typed service puts the caller and the idempotency key before a call.
        if (command.name().startsWith("huck.") && command.count() > 1) {
            return describe(command.carried(1), index, ordinal);
        }
        String name = command.name().equals("raft") ? "the tick" : "the command '" + shorten(command.name()) + "'";
        return name + " at position " + index + ":" + ordinal + " of the log";
    }

    private static String shorten(String text) {
        return text.length() <= MAX_QUOTED_CHARS ? text.strip() : text.substring(0, MAX_QUOTED_CHARS) + "...";
    }
}
