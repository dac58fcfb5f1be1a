package dev.huck.example.clone.command.geo;

import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.command.zset.SortedSetValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.command.KeySpec;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of {@code GEOSEARCH}, {@code GEORADIUS} and their variants. Parsing needs the sorted set,
 * because its content decides which error Redis reports first.
 */
final class GeoSearchOptions {
    /** The center of the search. Null if the key does not exist, in which case the result is empty. */
    @Nullable
    GeoPoint center;

    @Nullable
    GeoSearchArea area;

    boolean withDistance;
    boolean withScore;
    boolean withPoint;
    /** The sort order: 1 for nearest first, -1 for farthest first, 0 for unsorted. */
    int order;
    /** The maximum number of results; 0 for no limit. */
    long count;
    /** Whether the search may stop at the first {@code count} matches ({@code ANY}). */
    boolean any;
    /** The index of the destination key argument; -1 if the results go into the reply. */
    int destination = -1;

    boolean storesDistance;

    private final Command command;
    private final SortedSetValue members;
    private final boolean isSearch;
    private boolean fromMember;
    private boolean fromPoint;

    GeoSearchOptions(Command command, SortedSetValue members) {
        this.command = command;
        this.members = members;
        isSearch = command.name().startsWith("geosearch");
        int at = readPositionalArguments();
        while (at < command.count()) {
            at += 1 + readOption(at, command.count() - at - 1);
        }
        check();
        if (count > 0 && order == 0 && !any) {
            order = 1;
        }
    }

    /** Returns the index of the argument that names the sorted set to search. */
    static int source(Command command) {
        return command.name().equals("geosearchstore") ? 1 : 0;
    }

    /**
     * Returns the key specification for the optional destination key of {@code GEORADIUS} or {@code GEORADIUSBYMEMBER}.
     */
    static KeySpec storeKeySpec(String name, String keyword) {
        return KeySpec.after(keyword, name.equals("georadius") ? 6 : 5, 0, 0).access("OW", "update");
    }

    /** Parses the positional arguments, and returns the index of the first option. */
    private int readPositionalArguments() {
        if (isSearch) {
            destination = source(command) - 1;
            return source(command) + 1;
        }
        if (!command.name().startsWith("georadiusbymember")) {
            center = GeoPoint.parse(command, 1);
            area = GeoSearchArea.circle(command, 3);
            return 5;
        }
        center = member(1);
        area = center == null ? null : GeoSearchArea.circle(command, 2);
        return 4;
    }

    private @Nullable GeoPoint member(int at) {
        GeoPoint point = GeoPoint.of(members, command.bytes(at));
        if (point == null && members.size() > 0) {
            throw new CommandException("ERR could not decode requested zset member");
        }
        return point;
    }

    /** Parses one option, and returns the number of following arguments that belong to the option. */
    private int readOption(int at, int left) {
        String option = command.string(at).toLowerCase(Locale.ROOT);
        switch (option) {
            case "withdist" -> withDistance = true;
            case "withhash" -> withScore = true;
            case "withcoord" -> withPoint = true;
            case "any" -> any = true;
            case "asc" -> order = 1;
            case "desc" -> order = -1;
            case "count" -> {
                requireSyntax(left >= 1);
                count = command.integer(at + 1);
                if (count <= 0) {
                    throw new CommandException("ERR COUNT must be > 0");
                }
                return 1;
            }
            default -> {
                return isSearch ? readSearchOption(option, at, left) : readStore(option, at, left);
            }
        }
        return 0;
    }

    private int readStore(String option, int at, int left) {
        storesDistance = option.equals("storedist");
        requireSyntax((storesDistance || option.equals("store"))
                && left >= 1
                && !command.name().endsWith("_ro"));
        destination = at + 1;
        // The ACL check covered only the key after the first occurrence of this keyword, so any other destination is
        // refused.
        requireSyntax(Arrays.equals(command.keyPlaces(storeKeySpec(command.name(), option)), new int[] {destination}));
        return 1;
    }

    private int readSearchOption(String option, int at, int left) {
        switch (option) {
            case "storedist" -> {
                requireSyntax(destination >= 0);
                storesDistance = true;
                return 0;
            }
            case "frommember" -> {
                requireSyntax(left >= 1 && !fromPoint);
                center = member(at + 1);
                fromMember = true;
                return 1;
            }
            case "fromlonlat" -> {
                requireSyntax(left >= 2 && !fromMember);
                center = GeoPoint.parse(command, at + 1);
                fromPoint = true;
                return 2;
            }
            case "byradius" -> {
                requireSyntax(left >= 2 && (area == null || !area.isBox()));
                area = GeoSearchArea.circle(command, at + 1);
                return 2;
            }
            case "bybox" -> {
                requireSyntax(left >= 3 && (area == null || area.isBox()));
                area = GeoSearchArea.box(command, at + 1);
                return 3;
            }
            default -> throw CommandException.syntax();
        }
    }

    private static void requireSyntax(boolean condition) {
        if (!condition) {
            throw CommandException.syntax();
        }
    }

    private void check() {
        if (destination >= 0 && countDetails() > 0) {
            throw new CommandException("ERR " + (isSearch ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
                    + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        }
        if (isSearch && !fromMember && !fromPoint) {
            throw new CommandException(
                    "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + command.typedName());
        }
        if (isSearch && area == null) {
            throw new CommandException(
                    "ERR exactly one of BYRADIUS and BYBOX can be specified for " + command.typedName());
        }
        if (any && count == 0) {
            throw new CommandException("ERR the ANY argument requires COUNT argument");
        }
    }

    /** Whether a follower could parse a number of the command differently. */
    boolean mayHaveHexadecimalNumber() {
        return IntStream.range(1, command.count()).anyMatch(at -> LongDouble.isHexadecimal(command.buffer(at)));
    }

    /** Returns the number of extra fields (distance, hash, coordinates) in the reply for each member. */
    int countDetails() {
        return (withDistance ? 1 : 0) + (withScore ? 1 : 0) + (withPoint ? 1 : 0);
    }
}
