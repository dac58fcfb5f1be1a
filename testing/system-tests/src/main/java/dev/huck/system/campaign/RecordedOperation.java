package dev.huck.system.campaign;

import java.util.Locale;

/**
 * One command that a client sent, with its timing and outcome; an entry of the history.
 *
 * @param client the number of the client
 * @param node the address of the last node to which the command was sent
 * @param kind the command
 * @param key the key that the command accesses
 * @param value the value written; empty for GET and INCR
 * @param called when the command was sent, in nanoseconds of this process's monotonic clock
 * @param returned when the reply arrived; {@link Long#MAX_VALUE} if the outcome is unknown
 * @param outcome whether the command is known to have been executed
 * @param output the text of the reply; empty for nil, for OK, and if there was no reply
 */
public record RecordedOperation(
        int client,
        String node,
        CommandType kind,
        String key,
        String value,
        long called,
        long returned,
        Completion outcome,
        String output) {

    /** The Redis command of an operation. */
    public enum CommandType {
        GET,
        SET,
        INCR,
        APPEND;

        public boolean isWrite() {
            return this != GET;
        }
    }

    /** Whether the client knows that its command was executed. */
    public enum Completion {
        /** The command was executed, and the client received the reply. */
        DONE,
        /** The command may have been executed, or may still be executed later. */
        UNKNOWN
    }

    public boolean isAcknowledgedWrite() {
        return kind.isWrite() && outcome == Completion.DONE;
    }

    public boolean isRead() {
        return kind == CommandType.GET && outcome == Completion.DONE;
    }

    @Override
    public String toString() {
        return String.join(
                "\t",
                "" + client,
                node,
                kind.name().toLowerCase(Locale.ROOT),
                key,
                value,
                "" + called,
                returned == Long.MAX_VALUE ? "never" : "" + returned,
                outcome.name().toLowerCase(Locale.ROOT),
                output);
    }

    /** Parses one line of a saved history. */
    public static RecordedOperation parse(String line) {
        String[] fields = line.split("\t", -1);
        if (fields.length != 9) {
            throw new IllegalArgumentException("not a call: '" + line + "'");
        }
        return new RecordedOperation(
                Integer.parseInt(fields[0]),
                fields[1],
                CommandType.valueOf(fields[2].toUpperCase(Locale.ROOT)),
                fields[3],
                fields[4],
                Long.parseLong(fields[5]),
                fields[6].equals("never") ? Long.MAX_VALUE : Long.parseLong(fields[6]),
                Completion.valueOf(fields[7].toUpperCase(Locale.ROOT)),
                fields[8]);
    }
}
