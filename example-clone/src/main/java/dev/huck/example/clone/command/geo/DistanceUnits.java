package dev.huck.example.clone.command.geo;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.math.BigDecimal;
import java.util.Locale;

/** Parses the distance units of geo commands, and formats distances for replies. */
final class DistanceUnits {
    static final String SYNTAX = "M|KM|FT|MI";

    private DistanceUnits() {}

    /** Returns the length in meters of the unit that an argument names. */
    static double meters(Command command, int at) {
        return switch (command.string(at).toLowerCase(Locale.ROOT)) {
            case "m" -> 1;
            case "km" -> 1000;
            case "ft" -> 0.3048;
            case "mi" -> 1609.34;
            default -> throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
        };
    }

    /** Formats a distance with four decimals. */
    static String text(double distance) {
        return BigDecimal.valueOf((long) Math.rint(distance * 10_000), 4).toPlainString();
    }
}
