package dev.huck.server;

import dev.huck.raft.api.Options;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Formats the effective settings for {@code --print-config}, as a configuration file that would start an identical
 * node. Defaults are printed as comments, so that a later version can change them. Secrets are replaced by comments, so
 * that the file does not set a wrong secret.
 */
final class SettingsPrinter {
    /**
     * Settings without a line of their own: {@code port} is printed within {@code addr}, {@code forward} as
     * {@code redirect}, and {@code config} not at all.
     */
    private static final Set<Setting> COMBINED = Set.of(Setting.PORT, Setting.FORWARD, Setting.CONFIG);

    private static final Map<Setting, Setting> SECRET_FILE_SETTINGS = Map.of(
            Setting.AUTH,
            Setting.AUTH_FILE,
            Setting.PEER_SECRET,
            Setting.PEER_SECRET_FILE,
            Setting.PEER_SECRET_BEFORE,
            Setting.PEER_SECRET_BEFORE_FILE,
            Setting.TLS_KEYSTORE_PASSWORD,
            Setting.TLS_KEYSTORE_PASSWORD_FILE,
            Setting.TLS_TRUSTSTORE_PASSWORD,
            Setting.TLS_TRUSTSTORE_PASSWORD_FILE);

    private final HuckServer server;
    private final ServerSettings arguments;
    private final Options options;
    private final StringBuilder text = new StringBuilder();

    SettingsPrinter(HuckServer server, ServerSettings arguments, Options options) {
        this.server = server;
        this.arguments = arguments;
        this.options = options;
    }

    @Override
    public String toString() {
        text.setLength(0);
        text.append("# The settings of ").append(server.name).append(", and where each was set.\n");
        server.options.forEach(own -> printSetting(own.name(), arguments.given(own.name()), null));
        for (Setting setting : server.settings()) {
            if (!COMBINED.contains(setting) && isEffective(setting)) {
                print(setting);
            }
        }
        RedisConfiguration redis = arguments.redis();
        // A comment can't follow a Redis directive on its line.
        Stream.concat(redis.replicated().stream(), redis.local().stream())
                .forEach(line -> text.append(originComment(line.place()).stripLeading())
                        .append(line.name() + " \"" + line.value() + "\"\n"));
        return text.toString();
    }

    /**
     * Whether the setting applies. If both a secret and a file for that secret are set, only one of the two applies.
     */
    private boolean isEffective(Setting setting) {
        for (Map.Entry<Setting, Setting> pair : SECRET_FILE_SETTINGS.entrySet()) {
            SettingValue counts = arguments.secret(pair.getKey(), pair.getValue());
            if (setting == pair.getKey() || setting == pair.getValue()) {
                return counts == null || counts.equals(arguments.given(setting));
            }
        }
        return true;
    }

    private void print(Setting setting) {
        SettingValue given = arguments.given(setting);
        switch (setting) {
            case ADDR -> printCombined(setting, given, Setting.PORT, options.address());
            case REDIRECT ->
                printCombined(
                        setting,
                        given,
                        Setting.FORWARD,
                        options.redirect().name().toLowerCase(Locale.ROOT));
            default -> printSetting(setting.longName(), given, defaultValue(setting));
        }
    }

    /** Prints a value that results from two options, with the origins of both. */
    private void printCombined(Setting setting, @Nullable SettingValue given, Setting other, String value) {
        String places = Stream.of(Optional.ofNullable(given), Optional.ofNullable(arguments.given(other)))
                .flatMap(Optional::stream)
                .map(SettingValue::origin)
                .collect(Collectors.joining(", "));
        if (places.isEmpty()) {
            printSetting(setting.longName(), null, value);
        } else {
            printValue(setting.longName(), value, places);
        }
    }

    private void printSetting(String name, @Nullable SettingValue given, @Nullable String defaultValue) {
        if (given != null && given.secret()) {
            text.append("# ").append(name).append(" is set, and not shown").append(originComment(given.origin()));
        } else if (given != null) {
            printValue(name, given.value(), given.origin());
        } else if (defaultValue != null) {
            text.append('#').append(name).append(' ').append(defaultValue).append(originComment("default"));
        } else {
            text.append('#').append(name).append(originComment("not set"));
        }
    }

    private void printValue(String name, String value, String where) {
        text.append(ConfigurationFile.format(value)
                .map(written -> name + " " + written)
                .orElse("# " + name + " has a value that a file can't hold"));
        text.append(originComment(where));
    }

    private static String originComment(String where) {
        return "  # " + where.replaceAll("\\R", " ") + "\n";
    }

    /** Returns the default value of a setting, read from the node's options; null if the setting has no default. */
    private @Nullable String defaultValue(Setting setting) {
        if (setting == Setting.LOGLEVEL) {
            return arguments.logLevel().toString();
        }
        for (String getter : new String[] {setting.property(), setting.property() + "Bytes"}) {
            try {
                Method method = Options.class.getMethod(getter);
                return text(method.invoke(options), getter.endsWith("Bytes"));
            } catch (NoSuchMethodException e) {
                // Try the other getter name. If neither exists, the setting is not a property of Options.
            } catch (IllegalAccessException | InvocationTargetException e) {
                throw new IllegalStateException(e);
            }
        }
        return setting == Setting.DIR ? options.directory().toString() : null;
    }

    private static @Nullable String text(Object value, boolean bytes) {
        if (value instanceof Optional<?> optional) {
            return optional.map(there -> text(there, bytes)).orElse(null);
        }
        if (value.equals(0) || value.equals("")) {
            return null; // Zero or empty means "newest" or "unlimited", which can't be written as a value.
        }
        if (value instanceof Duration time) {
            return formatDuration(time.toMillis());
        }
        return bytes && value instanceof Number number
                ? formatSize(number.longValue())
                : value.toString().toLowerCase(Locale.ROOT);
    }

    private static String formatDuration(long millis) {
        return formatWithUnit(millis, new TreeMap<>(Map.of(1L, "ms", 1_000L, "s", 60_000L, "m", 3_600_000L, "h")));
    }

    private static String formatSize(long bytes) {
        return formatWithUnit(bytes, new TreeMap<>(Map.of(1L, "b", 1L << 10, "kb", 1L << 20, "mb", 1L << 30, "gb")));
    }

    /** Formats an amount in the largest unit that gives a whole number. */
    private static String formatWithUnit(long amount, NavigableMap<Long, String> units) {
        for (Map.Entry<Long, String> unit : units.descendingMap().entrySet()) {
            if (amount != 0 && amount % unit.getKey() == 0) {
                return amount / unit.getKey() + unit.getValue();
            }
        }
        return Long.toString(amount);
    }
}
