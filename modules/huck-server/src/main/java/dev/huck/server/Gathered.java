package dev.huck.server;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The text value of every setting, each taken from the source with the highest precedence.
 *
 * @param settings the values by long option name
 * @param actions the requested actions, such as {@code help}, that replace running a node
 * @param visible the names of the secrets that every user of the host can read in the process list
 */
record Gathered(Map<String, Given> settings, Set<String> actions, List<String> visible) {
    private static final String VARIABLE = "HUCK_";
    /**
     * The prefix of the environment variables in which the launcher script passes secrets that it removed from the
     * command line.
     */
    private static final String HANDED_ON = "HUCK_ARGUMENT_";

    /** The actions that must work even if the configuration file is invalid. */
    private static final Set<String> WITHOUT_FILE =
            Set.of(CommandLineSyntax.HELP, CommandLineSyntax.VERSION, CommandLineSyntax.COMPLETION);

    /**
     * Reads the settings from the command line, the environment and the configuration file.
     *
     * @param mistakes collects the errors in the configuration file and in values
     * @throws UsageException if the command line is invalid or the configuration file can't be read
     */
    static Gathered from(CommandLineSyntax syntax, String[] line, Map<String, String> environment, Mistakes mistakes) {
        Map<String, Given> handedOn = handedOn(syntax, environment);
        Map<String, Given> options = syntax.parse(line, !handedOn.isEmpty());
        List<String> visible =
                options.keySet().stream().filter(syntax::isSecret).sorted().toList();
        options.putAll(handedOn);
        Map<String, Given> found = new LinkedHashMap<>();
        for (String name : syntax.names()) {
            String variable = variable(name);
            String value = environment.getOrDefault(variable, "");
            boolean secret = syntax.isSecret(name);
            if (options.containsKey(name)) {
                found.put(name, options.remove(name));
            } else if (!value.isBlank()) {
                found.put(name, new Given(variable, secret ? value : value.strip(), Source.ENVIRONMENT, secret));
            }
        }
        Set<String> actions = Set.copyOf(options.keySet());
        Given file = found.get(Setting.CONFIG.longName());
        if (file != null && actions.stream().noneMatch(WITHOUT_FILE::contains)) {
            ConfigurationFile.read(readable(file), syntax, mistakes).forEach(found::putIfAbsent);
        }
        found.values().forEach(value -> mistakes.in(() -> readable(value)));
        mistakes.in(() -> Alias.resolve(found));
        return new Gathered(found, actions, visible);
    }

    /** The environment variable of a setting. */
    static String variable(String name) {
        return VARIABLE + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static Map<String, Given> handedOn(CommandLineSyntax syntax, Map<String, String> environment) {
        Map<String, Given> secrets = new HashMap<>();
        for (String name : syntax.names()) {
            String value = environment.get(variable(name).replace(VARIABLE, HANDED_ON));
            if (value != null && syntax.isSecret(name)) {
                secrets.put(name, new Given("--" + name, value, Source.COMMAND_LINE, true));
            }
        }
        return secrets;
    }

    /**
     * Rejects values with characters that the locale can't represent. Java replaces such characters, so the node would
     * use the wrong directory or id.
     */
    private static Given readable(Given given) {
        if (given.value().indexOf('\uFFFD') >= 0) {
            throw given.refused("it has non-ASCII characters, and this process was started without a UTF-8 locale: set"
                    + " LANG=C.UTF-8");
        }
        return given;
    }

    boolean asksFor(String action) {
        return actions.contains(action);
    }
}
