package dev.huck.runtime.reply;

import dev.huck.raft.api.Command;
import dev.huck.runtime.logging.RedactedCommand;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Formats a command as a line of {@code MONITOR} output, as Redis does. */
public final class MonitorLineFormatter {
    private static final int MAX_ARGUMENT_BYTES = 1024;

    private MonitorLineFormatter() {}

    /**
     * Formats one command with its time, database and client address.
     *
     * @param database the database that the client has selected
     * @param wallNanos when it arrived
     * @return one line
     */
    public static String of(Command command, int database, String remote, long wallNanos) {
        long micros = wallNanos / 1_000;
        StringBuilder line = new StringBuilder()
                .append(micros / 1_000_000)
                .append('.')
                .append(String.format(Locale.ROOT, "%06d", micros % 1_000_000))
                .append(" [")
                .append(database)
                .append(' ')
                .append(remote)
                .append("] ");
        quote(ByteBuffer.wrap(command.typedName().getBytes(StandardCharsets.UTF_8)), line);
        Command shown = RedactedCommand.withoutSecrets(command);
        for (int i = 0; i < shown.count(); i++) {
            quote(shown.buffer(i), line.append(' '));
        }
        return line.toString();
    }

    private static void quote(ByteBuffer bytes, StringBuilder to) {
        to.append('"');
        for (int i = 0; i < Math.min(bytes.limit(), MAX_ARGUMENT_BYTES); i++) {
            byte each = bytes.get(i);
            switch (each) {
                case '\\', '"' -> to.append('\\').append((char) each);
                case '\n' -> to.append("\\n");
                case '\r' -> to.append("\\r");
                case '\t' -> to.append("\\t");
                case 7 -> to.append("\\a");
                case '\b' -> to.append("\\b");
                default -> {
                    if (each >= ' ' && each < 127) {
                        to.append((char) each);
                    } else {
                        to.append(String.format(Locale.ROOT, "\\x%02x", each));
                    }
                }
            }
        }
        if (bytes.limit() > MAX_ARGUMENT_BYTES) {
            to.append("... (").append(bytes.limit() - MAX_ARGUMENT_BYTES).append(" more bytes)");
        }
        to.append('"');
    }
}
