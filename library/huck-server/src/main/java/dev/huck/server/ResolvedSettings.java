package dev.huck.server;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The text value of every setting, each taken from the source with the highest precedence.
 *
 * @param settings the values by long option name
 * @param actions the requested actions, such as {@code help}, that replace running a node
 * @param visibleSecrets the names of the secrets that every user of the host can read in the process list
 * @param redis the Redis directives in the configuration file
 */
record ResolvedSettings(
        Map<String, SettingValue> settings,
        Set<String> actions,
        List<String> visibleSecrets,
        RedisConfiguration redis) {
    private static final String VARIABLE_PREFIX = "HUCK_";
    /**
     * The prefix of the environment variables in which the launcher script passes secrets that it removed from the
     * command line.
     */
    private static final String LAUNCHER_SECRET_PREFIX = "HUCK_ARGUMENT_";

    /** The files from which systemd and Docker read variables have no comments after a value. */
    private static final Pattern COMMENT = Pattern.compile("\\s[;#]\\s");

    /** The actions that must work even if the configuration file is invalid. */
    private static final Set<String> ACTIONS_WITHOUT_CONFIG_FILE =
            Set.of(CommandLineSyntax.HELP, CommandLineSyntax.VERSION, CommandLineSyntax.COMPLETION);

    /**
     * Reads the settings from the command line, the environment and the configuration file.
     *
     * @param mistakes collects the errors in the configuration file and in values
     * @throws UsageException if the command line is invalid or the configuration file can't be read
     */
    static ResolvedSettings from(
            CommandLineSyntax syntax, String[] line, Map<String, String> environment, UsageErrors mistakes) {
        Map<String, SettingValue> launcherSecrets = launcherSecrets(syntax, environment);
        Map<String, SettingValue> options = syntax.parse(line, !launcherSecrets.isEmpty());
        List<String> visibleSecrets =
                options.keySet().stream().filter(syntax::isSecret).sorted().toList();
        options.putAll(launcherSecrets);
        Map<String, SettingValue> found = new LinkedHashMap<>();
        for (String name : syntax.names()) {
            String variable = variable(name);
            String value = environment.get(variable);
            boolean secret = syntax.isSecret(name);
            if (options.containsKey(name)) {
                found.put(name, options.remove(name));
            } else if (value != null && (!value.isBlank() || secret || Setting.isProtection(name))) {
                found.put(
                        name,
                        new SettingValue(variable, secret ? value : value.strip(), SettingSource.ENVIRONMENT, secret));
            }
        }
        found.forEach((name, value) -> {
            if (value.source() == SettingSource.ENVIRONMENT
                    && Setting.isPath(name)
                    && COMMENT.matcher(value.value()).find()) {
                mistakes.addCommentInPath(value, "put it on a line of its own");
            }
        });
        Set<String> actions = Set.copyOf(options.keySet());
        SettingValue file = found.get(Setting.CONFIG.longName());
        ConfigurationFile read = file != null && actions.stream().noneMatch(ACTIONS_WITHOUT_CONFIG_FILE::contains)
                ? ConfigurationFile.read(requireDecodable(file), syntax, mistakes)
                : new ConfigurationFile(syntax, mistakes);
        read.settings().forEach(found::putIfAbsent);
        found.values().forEach(value -> mistakes.collect(() -> requireDecodable(value)));
        // An empty value usually comes from a variable that was not set, and must not switch a protection off.
        new LinkedHashMap<>(found).forEach((name, value) -> {
            if ((syntax.isSecret(name) || Setting.isProtection(name))
                    && value.value().isBlank()) {
                mistakes.add(new UsageException(value.name() + " is empty; give it a value, or leave it out"));
                found.remove(name);
            }
        });
        mistakes.collect(() -> FlagAlias.resolve(found));
        return new ResolvedSettings(found, actions, visibleSecrets, read.redis());
    }

    /** The environment variable of a setting. */
    static String variable(String name) {
        return VARIABLE_PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static Map<String, SettingValue> launcherSecrets(
            CommandLineSyntax syntax, Map<String, String> environment) {
        Map<String, SettingValue> secrets = new HashMap<>();
        for (String name : syntax.names()) {
            String value = environment.get(variable(name).replace(VARIABLE_PREFIX, LAUNCHER_SECRET_PREFIX));
            if (value != null && syntax.isSecret(name)) {
                secrets.put(name, new SettingValue("--" + name, value, SettingSource.COMMAND_LINE, true));
            }
        }
        return secrets;
    }

    /**
     * Rejects values with characters that the locale can't represent. Java replaces such characters, so the node would
     * use the wrong directory or id.
     */
    private static SettingValue requireDecodable(SettingValue given) {
        if (given.value().indexOf('\uFFFD') >= 0) {
            throw given.invalid("it has non-ASCII characters, and this process was started without a UTF-8 locale: set"
                    + " LANG=C.UTF-8");
        }
        return given;
    }

    boolean hasAction(String action) {
        return actions.contains(action);
    }
}
