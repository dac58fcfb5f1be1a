package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.LoggedEntry;
import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.spi.LogEntry;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/** Decodes log entries into the form in which they are displayed. */
public final class LoggedEntryDecoder {
    private static final long NANOS = 1_000_000_000L;

    private LoggedEntryDecoder() {}

    /** Converts a timestamp in replicated time to an instant. */
    public static Instant time(long stamp) {
        return Instant.ofEpochSecond(Math.floorDiv(stamp, NANOS), Math.floorMod(stamp, NANOS));
    }

    public static LoggedEntry of(LogEntry entry) {
        byte[] payload = entry.payload();
        try {
            Instant time = time(LogEntryCodec.wallStamp(payload));
            return switch (LogEntryCodec.type(payload)) {
                case LogEntryCodec.NOOP -> intact(entry, LoggedEntry.Type.NOOP, time, List.of(), List.of());
                case LogEntryCodec.COMMANDS ->
                    intact(entry, LoggedEntry.Type.COMMANDS, time, LogEntryCodec.commands(payload), List.of());
                case LogEntryCodec.CONFIGURATION ->
                    intact(entry, LoggedEntry.Type.CONFIGURATION, time, List.of(), members(entry));
                default ->
                    damaged(
                            entry.index(),
                            "it has the type " + LogEntryCodec.type(payload) + ", written by a newer version");
            };
        } catch (RuntimeException e) {
            // The entry's checksum is correct, so a newer version wrote the entry, or there is a bug.
            return damaged(entry.index(), "this version of Huck can't decode it: " + e);
        }
    }

    private static LoggedEntry intact(
            LogEntry entry, LoggedEntry.Type type, Instant time, List<Command> commands, List<MemberInfo> members) {
        return new LoggedEntry(entry.index(), entry.term(), type, time, commands, members, "");
    }

    private static List<MemberInfo> members(LogEntry entry) {
        return LogEntryCodec.configuration(entry.index(), entry.payload()).members().stream()
                .map(member -> member.describe(OptionalLong.empty()))
                .toList();
    }

    public static LoggedEntry damaged(long index, String what) {
        return new LoggedEntry(index, 0, LoggedEntry.Type.DAMAGED, Instant.EPOCH, List.of(), List.of(), what);
    }
}
