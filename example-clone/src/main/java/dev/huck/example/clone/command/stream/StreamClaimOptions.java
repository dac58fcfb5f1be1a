package dev.huck.example.clone.command.stream;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The parsed arguments of {@code XCLAIM} or {@code XAUTOCLAIM} that follow the key, group and consumer. Times are in
 * milliseconds.
 */
final class StreamClaimOptions {
    /** The largest {@code COUNT} that Redis accepts. */
    private static final long MAX_COUNT = Long.MAX_VALUE / StreamId.BYTES;

    final long minIdle;
    boolean justId;
    /** The delivery time to record for the claimed entries. */
    long delivered;
    /** The delivery count to record for the claimed entries; negative to continue from each entry's current count. */
    long deliveries = -1;

    final List<StreamId> ids = new ArrayList<>();
    /** Whether entries that are not pending are claimed too. */
    boolean force;
    /** The group's last delivered ID advances to this ID, unless it is already greater. */
    StreamId lastId = StreamId.MIN;

    StreamId start = StreamId.MIN;
    long count = 100;

    private StreamClaimOptions(Command command, long now) {
        minIdle = StreamCommands.integer(
                command,
                3,
                "Invalid min-idle-time argument for " + command.name().toUpperCase(Locale.ROOT));
        delivered = now;
    }

    static StreamClaimOptions ofClaim(Command xclaim, long now) {
        StreamClaimOptions options = new StreamClaimOptions(xclaim, now);
        int at = 4;
        for (; at < xclaim.count(); at++) {
            StreamId id = StreamId.parseOrNull(xclaim.bytes(at));
            if (id == null) {
                break;
            }
            options.ids.add(id);
        }
        while (at < xclaim.count()) {
            at = options.read(xclaim, at, now);
        }
        if (options.delivered < 0 || options.delivered > now) {
            options.delivered = now; // A time out of range is not an error, because the client's clock may differ.
        }
        return options;
    }

    /** Parses one option, and returns the index of the next argument. */
    private int read(Command xclaim, int at, long now) {
        if (xclaim.is(at, "force") || xclaim.is(at, "justid")) {
            force |= xclaim.is(at, "force");
            justId |= xclaim.is(at, "justid");
            return at + 1;
        }
        switch (at + 1 < xclaim.count() ? xclaim.string(at).toLowerCase(Locale.ROOT) : "") {
            case "idle" -> delivered = now - number(xclaim, at, "IDLE");
            case "time" -> delivered = number(xclaim, at, "TIME");
            case "retrycount" -> deliveries = number(xclaim, at, "RETRYCOUNT");
            case "lastid" -> lastId = StreamId.parse(xclaim.bytes(at + 1));
            default -> throw new CommandException("ERR Unrecognized XCLAIM option '" + xclaim.string(at) + "'");
        }
        return at + 2;
    }

    private static long number(Command xclaim, int at, String option) {
        return StreamCommands.integer(xclaim, at + 1, "Invalid " + option + " option argument for XCLAIM");
    }

    static StreamClaimOptions ofAutoClaim(Command xautoclaim, long now) {
        StreamClaimOptions options = new StreamClaimOptions(xautoclaim, now);
        options.start = StreamId.parseStart(xautoclaim.bytes(4));
        int at = 5;
        while (at < xautoclaim.count()) {
            if (xautoclaim.is(at, "count") && at + 1 < xautoclaim.count()) {
                options.count = StreamCommands.integer(xautoclaim, ++at, "COUNT must be > 0");
                if (options.count < 1 || options.count > MAX_COUNT) {
                    throw new CommandException("ERR COUNT must be > 0");
                }
            } else if (xautoclaim.is(at, "justid")) {
                options.justId = true;
            } else {
                throw CommandException.syntax();
            }
            at++;
        }
        return options;
    }
}
