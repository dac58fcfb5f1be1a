package dev.huck.server;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.server.HuckServer.CustomOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Declares a program's options to picocli, which parses the command line and generates the help text. */
final class CommandLineSyntax {
    static final String HELP = "help";
    static final String VERSION = "version";
    static final String CHECK = "check-config";
    static final String PRINT = "print-config";
    static final String COMPLETION = "print-completion";
    /** The value labels that mark an option as secret, so that its value is never shown. */
    private static final Set<String> SECRET_LABELS = Set.of("password", "secret");

    /** Options that make the program do something other than run a node, with their short names and help texts. */
    private static final List<OptionDefinition> ACTIONS = List.of(
            new OptionDefinition("", CHECK, "", "check all settings and the files that they name, and exit"),
            new OptionDefinition("", PRINT, "", "print the effective settings and where each was set, and exit"),
            new OptionDefinition("", COMPLETION, "", "print a completion script for bash and zsh, and exit"),
            new OptionDefinition("v", VERSION, "", "print the version"),
            new OptionDefinition("h", HELP, "", "print this help"));

    private final HuckServer server;
    private final List<OptionDefinition> options;
    private final Set<String> names;
    private final Set<String> secrets;

    /** A built-in or application-defined option. Aliases have an empty help text. */
    private record OptionDefinition(String letter, String name, String label, String help) {
        boolean isFlag() {
            return label.isEmpty();
        }

        /**
         * Returns the option's names; with {@code all}, also the long name after a single dash, Go style, which the
         * help does not show.
         */
        List<String> names(boolean all) {
            List<String> names = new ArrayList<>();
            if (!letter.isEmpty()) {
                names.add("-" + letter);
            }
            names.add("--" + name);
            if (all) {
                names.add("-" + name);
            }
            return names;
        }
    }

    CommandLineSyntax(HuckServer server) {
        this.server = server;
        this.options = options(server);
        this.names = options.stream().map(OptionDefinition::name).collect(Collectors.toCollection(LinkedHashSet::new));
        this.secrets = options.stream()
                .filter(option -> SECRET_LABELS.contains(option.label()))
                .map(OptionDefinition::name)
                .collect(Collectors.toSet());
    }

    /** The long names of all settings. */
    Set<String> names() {
        return names;
    }

    /** The long names of the flags, which are true when given without a value. */
    Set<String> flags() {
        return options.stream()
                .filter(OptionDefinition::isFlag)
                .map(OptionDefinition::name)
                .collect(Collectors.toSet());
    }

    /** Whether a setting's value must never be shown. */
    boolean isSecret(String name) {
        return secrets.contains(name);
    }

    private static List<OptionDefinition> options(HuckServer server) {
        List<OptionDefinition> options = new ArrayList<>();
        for (CustomOption own : server.options) {
            options.add(new OptionDefinition("", own.name(), own.label(), own.help()));
        }
        for (Setting setting : server.settings()) {
            options.add(new OptionDefinition(setting.letter(), setting.longName(), setting.label(), setting.help()));
        }
        for (FlagAlias alias : FlagAlias.ALL) {
            options.add(new OptionDefinition("", alias.name(), "", ""));
        }
        return options;
    }

    /**
     * Parses a command line.
     *
     * @param secretRemoved whether the launcher script has removed a secret from the command line
     * @return the values by long name, including {@link #HELP} and the other actions if they were requested
     * @throws UsageException for unknown options
     */
    Map<String, SettingValue> parse(String[] line, boolean secretRemoved) {
        CommandSpec spec = spec(true, Map.of());
        ACTIONS.forEach(action -> spec.addOption(flag(action, true)));
        CommandLine commandLine = new CommandLine(spec);
        commandLine.setExpandAtFiles(false);
        // Otherwise a mistyped -dirr would be parsed as -d with the value "irr".
        commandLine.setPosixClusteredShortOptionsAllowed(false);
        ParseResult parsed;
        try {
            parsed = commandLine.parseArgs(line);
        } catch (UnmatchedArgumentException e) {
            boolean secret = secretRemoved
                    || Arrays.stream(line)
                            .anyMatch(word ->
                                    isSecret(word.replaceFirst("^-+", "").replaceFirst("=.*", "")));
            throw new UsageException(unknownArgumentMessage(e.getUnmatched().get(0), secret));
        } catch (ParameterException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        Map<String, SettingValue> given = new HashMap<>();
        for (OptionDefinition option : options) {
            Object value = parsed.matchedOptionValue("--" + option.name(), null);
            if (value != null) {
                String text = value instanceof List<?> several
                        ? several.stream().map(String::valueOf).collect(Collectors.joining(","))
                        : (String) value;
                given.put(
                        option.name(),
                        new SettingValue(
                                "--" + option.name(), text, SettingSource.COMMAND_LINE, isSecret(option.name())));
            }
        }
        for (OptionDefinition action : ACTIONS) {
            if (parsed.hasMatchedOption("--" + action.name())) {
                given.put(action.name(), new SettingValue("--" + action.name(), "true", SettingSource.COMMAND_LINE));
            }
        }
        return given;
    }

    /**
     * Builds the error message for an unknown argument. The argument is not quoted if it may be part of a secret that
     * the shell has split.
     */
    private String unknownArgumentMessage(String argument, boolean afterSecret) {
        if (afterSecret && !argument.startsWith("--")) {
            return "unknown argument, not shown as it may be part of a password; put a password with spaces in quotes";
        }
        String name = argument.replaceFirst("=.*", "");
        return "unknown argument '" + name + "'" + suggestion("--", name);
    }

    /**
     * Suggests the setting whose name is closest to a mistyped name, or else points to {@code --help}.
     *
     * @param dashes the prefix for the suggested name
     */
    String suggestion(String dashes, String unknown) {
        String name = unknown.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
        return Stream.concat(names().stream(), ACTIONS.stream().map(OptionDefinition::name))
                .filter(known -> editDistance(name, known) <= Math.max(1, known.length() / 3))
                .min(Comparator.comparingInt(known -> editDistance(name, known)))
                .map(known -> ": did you mean " + dashes + known + "?")
                .orElse("; --help lists the options");
    }

    /**
     * Returns the Levenshtein distance: how many letters must be added, removed or replaced to turn one word into the
     * other.
     */
    private static int editDistance(String one, String other) {
        int[] row = IntStream.rangeClosed(0, other.length()).toArray();
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }

    /**
     * The help text.
     *
     * @param backends the available log stores
     */
    String usage(List<String> backends) {
        Map<String, String> defaults = Map.of(
                Setting.BACKENDS,
                String.join(", ", backends),
                Setting.TRANSPORTS,
                String.join(", ", transports()),
                Setting.DEFAULT_PORT,
                Integer.toString(server.port),
                Setting.DEFAULT_DIRECTORY,
                server.directory.isEmpty() ? server.name + "-data, or " + server.name + "-data-ID" : server.directory);
        CommandLine line = new CommandLine(specForHelp(defaults));
        line.setUsageHelpAutoWidth(true);
        return line.getUsageMessage(CommandLine.Help.Ansi.OFF);
    }

    private CommandSpec specForHelp(Map<String, String> placeholders) {
        CommandSpec spec = spec(false, placeholders);
        ACTIONS.forEach(action -> spec.addOption(flag(action, false)));
        return spec;
    }

    /**
     * A script that makes bash and zsh complete the options, their values and files.
     *
     * @param backends the available log stores
     */
    String completion(List<String> backends) {
        Map<Setting, List<String>> choices = Map.of(
                Setting.BACKEND, backends,
                Setting.TRANSPORT, transports(),
                Setting.DURABILITY, words(Durability.values()),
                Setting.CONSISTENCY, words(Consistency.values()),
                Setting.REDIRECT, words(Redirect.values()),
                Setting.LOGLEVEL, words(LogLevel.values()));
        CommandSpec spec = CommandSpec.create().name(server.name);
        for (OptionSpec option : specForHelp(Map.of()).options()) {
            OptionSpec.Builder completed = OptionSpec.builder(option.names());
            Setting setting = Setting.named(option.longestName().replaceFirst("^--", ""));
            if (setting != null && choices.containsKey(setting)) {
                // The script names its candidate lists after the label, so each option needs a unique label.
                completed.arity("1").paramLabel(setting.name()).completionCandidates(choices.get(setting));
            } else if (List.of("file", "directory").contains(option.paramLabel())) {
                completed.type(Path.class);
            } else if (option.arity().min() > 0) {
                completed.type(String.class);
            }
            spec.addOption(completed.build());
        }
        return AutoComplete.bash(server.name, new CommandLine(spec));
    }

    /** The names of the available transports. */
    static List<String> transports() {
        return Providers.all(TransportProvider.class).stream()
                .map(TransportProvider::name)
                .sorted()
                .toList();
    }

    private static List<String> words(Enum<?>... values) {
        return Arrays.stream(values)
                .map(value -> value.name().toLowerCase(Locale.ROOT))
                .toList();
    }

    private CommandSpec spec(boolean allNames, Map<String, String> placeholders) {
        CommandSpec spec = CommandSpec.create().name(server.name);
        spec.usageMessage()
                .description(server.description.replace("%", "%%"), "")
                .footer(
                        "",
                        "Each option can also be set in the environment (--election-timeout-min is"
                                + " HUCK_ELECTION_TIMEOUT_MIN) or in the file that --config names"
                                + " (election-timeout-min 600ms). Uhaha's flags are also accepted: "
                                + FlagAlias.ALL.stream()
                                        .map(alias -> "--" + alias.name())
                                        .collect(Collectors.joining(", "))
                                + ".")
                .abbreviateSynopsis(true)
                .sortOptions(false);
        for (OptionDefinition option : options) {
            String help = option.help();
            if (help.isEmpty() && !allNames) {
                continue;
            }
            for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
                help = help.replace(placeholder.getKey(), placeholder.getValue());
            }
            spec.addOption(option(option, option.names(allNames), help));
        }
        return spec;
    }

    private static OptionSpec flag(OptionDefinition action, boolean allNames) {
        return OptionSpec.builder(action.names(allNames).toArray(new String[0]))
                .description(action.help())
                .build();
    }

    private static OptionSpec option(OptionDefinition option, List<String> names, String help) {
        OptionSpec.Builder built = OptionSpec.builder(names.toArray(new String[0]))
                .type(String.class)
                .description(help.replace("%", "%%"));
        if (option.isFlag()) {
            return built.arity("0..1")
                    .fallbackValue("true")
                    .paramLabel("true|false")
                    .build();
        }
        if (option.name().equals(Setting.JOIN.longName())) {
            built.type(List.class).auxiliaryTypes(String.class); // --join may be given several times
        }
        return built.arity("1").paramLabel(option.label()).build();
    }
}
