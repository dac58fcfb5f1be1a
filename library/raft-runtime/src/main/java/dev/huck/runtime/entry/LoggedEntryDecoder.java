package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.MemberInfo;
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

    public static NodeDirectory.Entry of(LogEntry entry) {
        byte[] payload = entry.payload();
        try {
            Instant time = time(LogEntryCodec.wallStamp(payload));
            return switch (LogEntryCodec.type(payload)) {
                case LogEntryCodec.NOOP -> intact(entry, NodeDirectory.Entry.Type.NOOP, time, List.of(), List.of());
                case LogEntryCodec.COMMANDS ->
                    intact(entry, NodeDirectory.Entry.Type.COMMANDS, time, LogEntryCodec.commands(payload), List.of());
                case LogEntryCodec.CONFIGURATION ->
                    intact(entry, NodeDirectory.Entry.Type.CONFIGURATION, time, List.of(), members(entry));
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

    private static NodeDirectory.Entry intact(
            LogEntry entry,
            NodeDirectory.Entry.Type type,
            Instant time,
            List<Command> commands,
            List<MemberInfo> members) {
        return new NodeDirectory.Entry(entry.index(), entry.term(), type, time, commands, members, "");
    }

    private static List<MemberInfo> members(LogEntry entry) {
        return LogEntryCodec.configuration(entry.index(), entry.payload()).members().stream()
                .map(member -> member.describe(OptionalLong.empty()))
                .toList();
    }

    public static NodeDirectory.Entry damaged(long index, String what) {
        return new NodeDirectory.Entry(
                index, 0, NodeDirectory.Entry.Type.DAMAGED, Instant.EPOCH, List.of(), List.of(), what);
    }
}
