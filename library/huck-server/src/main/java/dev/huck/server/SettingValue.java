package dev.huck.server;

import dev.huck.common.HostPort;
import dev.huck.common.PathNames;
import dev.huck.common.Texts;
import dev.huck.raft.api.spi.BackupStore;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The value of a setting, and where it was set.
 *
 * @param name the name of the option or environment variable
 * @param value the value, not blank
 * @param source where it was set
 * @param secret whether the value must never be shown
 */
record SettingValue(String name, String value, SettingSource source, boolean secret) {
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,15})\\s*([a-z]*)");

    /** Creates a value that is not secret. */
    SettingValue(String name, String value, SettingSource source) {
        this(name, value, source, false);
    }

    /** Returns a copy with another value, such as one element of a list. */
    SettingValue withValue(String other) {
        return new SettingValue(name, other, source, secret);
    }

    /** Where the value was set: the option, the environment variable, or the file and line number. */
    String origin() {
        return source == SettingSource.FILE ? name.substring(0, name.lastIndexOf(": ")) : name;
    }

    /** Creates an exception for an invalid value. */
    UsageException invalid(String why) {
        return new UsageException(name + (secret ? "" : " '" + Texts.withoutUrlSecrets(value) + "'") + ": " + why);
    }

    /** Like {@link #asPath}, but also accepts the URL of a backup store. */
    Path asBackupPath() {
        try {
            Path path = BackupStore.path(value);
            return BackupStore.locate(path).isPresent() ? path : asPath();
        } catch (InvalidPathException e) {
            return asPath();
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Parses the path of a file or a folder. */
    Path asPath() {
        String refusal = value.isBlank() ? "a path is needed" : PathNames.refusal(value);
        if (refusal != null) {
            throw invalid(refusal);
        }
        try {
            return Path.of(value);
        } catch (InvalidPathException e) {
            throw invalid("not a path: " + e.getReason());
        }
    }

    @Override
    public String toString() {
        return name + (secret ? "" : "=" + value);
    }

    /** Parses the name of an enum constant, ignoring case. */
    <E extends Enum<E>> E asEnum(Class<E> type) {
        for (E constant : type.getEnumConstants()) {
            if (constant.name().equalsIgnoreCase(value)) {
                return constant;
            }
        }
        throw invalid("allowed are "
                + Arrays.stream(type.getEnumConstants())
                        .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(", ")));
    }

    /** Parses a host, a port, or both. */
    HostPort asHostOrPort() {
        return HostPort.parse(value)
                .orElseThrow(() -> invalid("host, :port or host:port is needed, with a port up to 65535"));
    }

    /** Parses an address that must have both a host and a port. */
    String asCompleteAddress() {
        return HostPort.parse(value)
                .filter(HostPort::isComplete)
                .orElseThrow(() -> invalid("host:port is needed"))
                .toString();
    }

    /** Parses a number in a range. */
    int asInt(int min, int max) {
        if (value.matches("\\d{1,10}")) {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return (int) number;
            }
        }
        throw invalid("a number from " + min + " to " + max + " is needed");
    }

    /** Parses one port or a range such as {@code 8100-8111}, and returns the first and the last port. */
    int[] asPortRange() {
        if (value.matches("\\d{1,9}(\\s*-\\s*\\d{1,9})?")) {
            int[] ports = Stream.of(value.split("\\s*-\\s*"))
                    .mapToInt(Integer::parseInt)
                    .toArray();
            int last = ports[ports.length - 1];
            if (ports[0] <= last && last <= 65535) {
                return new int[] {ports[0], last};
            }
        }
        throw invalid("a number from 0 to 65535 is needed, or a range such as 8100-8111");
    }

    /** Parses the value of a flag. */
    boolean asBoolean() {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1" -> true;
            case "false", "no", "0" -> false;
            default -> throw invalid("allowed are true, false");
        };
    }

    /** Parses a duration such as {@code 100ms}, {@code 2s}, {@code 1m}; a bare number is milliseconds. */
    Duration asDuration() {
        return duration("a time such as 100ms, 2s, 1m or 1h is needed");
    }

    /** Parses a duration after which data is deleted, where {@code 1M} may mean a month, and {@code 30} days. */
    Duration asRetention() {
        if (value.matches("\\d+\\s*M")) {
            throw invalid("M may mean minutes or months: write 30d for a month, or 1m for a minute");
        }
        Duration duration = duration("a time such as 30m, 12h, 30d or 2w is needed");
        if (value.matches("\\d+") && duration.compareTo(Duration.ofDays(1)) < 0) {
            throw invalid("a unit is needed: write " + value + "d for days, " + value + "h for hours, or " + value
                    + "s for seconds");
        }
        return duration;
    }

    private Duration duration(String advice) {
        Matcher amount = AMOUNT.matcher(value.toLowerCase(Locale.ROOT));
        if (!amount.matches()) {
            throw invalid(advice);
        }
        long number = Long.parseLong(amount.group(1));
        if (amount.group(2).matches("[dw]") && number > Integer.MAX_VALUE) {
            throw invalid(advice);
        }
        return switch (amount.group(2)) {
            case "", "ms" -> Duration.ofMillis(number);
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            case "w" -> Duration.ofDays(7 * number);
            default -> throw invalid(advice);
        };
    }

    /** Parses a size such as {@code 512kb}, {@code 64mb}, {@code 1gb} (powers of 1,024); a bare number is bytes. */
    long asSize(long max) {
        Matcher amount = AMOUNT.matcher(value.toLowerCase(Locale.ROOT));
        if (amount.matches()) {
            int shift = switch (amount.group(2)) {
                case "", "b" -> 0;
                case "k", "kb" -> 10;
                case "m", "mb" -> 20;
                case "g", "gb" -> 30;
                case "t", "tb" -> 40;
                default -> -1;
            };
            long number = Long.parseLong(amount.group(1));
            if (shift >= 0 && number <= max >> shift) {
                return number << shift;
            }
        }
        throw invalid("a size such as 512kb, 64mb or 1gb is needed"
                + (max == Long.MAX_VALUE ? "" : ", at most " + max + " bytes"));
    }
}
