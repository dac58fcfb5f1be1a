package dev.huck.server;

import dev.huck.raft.api.internal.Texts;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a configuration file with one setting per line: {@code durability medium}, {@code durability = medium} or, as
 * on the command line, {@code --durability=medium}. A {@code #} at the start of a line or after a space begins a
 * comment. A value may be quoted; there are no escape sequences.
 */
final class ConfigurationFile {
    /**
     * Matches a name and a value. A colon separates them only if it directly follows the name or stands between spaces;
     * otherwise it is part of an address, as in {@code addr :7481} and {@code addr ::1}.
     */
    private static final Pattern LINE = pattern("-{0,2}([\\w-]+)(?:(?:\\s*=\\s*|:\\s*|\\s+:\\s+|\\s+)(.*))?");

    private static final Pattern COMMENT = pattern("(?:^|\\s)#.*");
    private static final String CURLY_QUOTES = "\u201c\u201d\u201e\u2018\u2019\u201a\u00ab\u00bb";

    private final CommandLineSyntax syntax;
    private final Map<String, SettingValue> settings = new LinkedHashMap<>();

    private ConfigurationFile(CommandLineSyntax syntax) {
        this.syntax = syntax;
    }

    /** Compiles a pattern in which {@code \s} matches every kind of Unicode space. */
    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.UNICODE_CHARACTER_CLASS | Pattern.DOTALL);
    }

    /**
     * Reads a configuration file.
     *
     * @param file the setting whose value is the file's path
     * @param syntax the definitions of all settings
     * @param mistakes collects the errors in the file, with their line numbers
     * @return the values by name
     * @throws UsageException if the file can't be read
     */
    static Map<String, SettingValue> read(SettingValue file, CommandLineSyntax syntax, UsageErrors mistakes) {
        ConfigurationFile reader = new ConfigurationFile(syntax);
        int number = 0;
        for (String line : TextFileReader.text(file).lines().toList()) {
            number++;
            String place = file.value() + ":" + number;
            String text = Texts.trimmed(line);
            if (!text.isEmpty() && !text.startsWith("#")) {
                mistakes.collect(() -> reader.parseLine(place, text));
            }
        }
        return reader.settings;
    }

    private void parseLine(String place, String text) {
        Matcher setting = LINE.matcher(text);
        if (!setting.matches()) {
            throw new UsageException(place + ": not a setting; write a name, a space and a value");
        }
        String name = setting.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
        if (!syntax.names().contains(name)) {
            // The message omits the value, which may be a password.
            throw new UsageException(
                    place + ": unknown setting '" + setting.group(1) + "'" + syntax.suggestion("", name));
        }
        if (name.equals(Setting.CONFIG.longName())) {
            throw new UsageException(place + ": a configuration file can't include another one");
        }
        String written = setting.group(2) == null ? "" : setting.group(2);
        if (syntax.isSecret(name)
                && !startsWithQuote(written)
                && COMMENT.matcher(written).find()) {
            throw new UsageException(
                    place + ": " + name + ": put the value in quotes, as a # after a space begins a comment");
        }
        String value = parseValue(written)
                .orElseThrow(() -> new UsageException(place + ": " + name
                        + ": put the whole value between two straight quotes (\" or '), or leave them out"));
        if (value.isEmpty() && syntax.flags().contains(name)) {
            value = "true";
        } else if (value.isEmpty()) {
            throw new UsageException(place + ": " + name + " has no value");
        }
        SettingValue given = new SettingValue(place + ": " + name, value, SettingSource.FILE, syntax.isSecret(name));
        SettingValue earlier = settings.putIfAbsent(name, given);
        if (earlier != null) {
            if (!name.equals(Setting.JOIN.longName())) {
                throw new UsageException(place + ": " + name + " is set twice");
            }
            settings.put(name, given.withValue(earlier.value() + "," + value));
        }
    }

    /**
     * Strips the quotes and the trailing comment from a value. A quote within the value needs no escape.
     *
     * @param written the rest of the line after the setting's name
     * @return the value; empty if the quotes don't match
     */
    private static Optional<String> parseValue(String written) {
        if (!startsWithQuote(written)) {
            return Optional.of(withoutComment(written));
        }
        char quote = written.charAt(0);
        if (CURLY_QUOTES.indexOf(quote) >= 0) {
            return Optional.empty();
        }
        for (int end = written.indexOf(quote, 1); end > 0; end = written.indexOf(quote, end + 1)) {
            if (withoutComment(written.substring(end + 1)).isEmpty()) {
                return Optional.of(written.substring(1, end));
            }
        }
        return Optional.empty();
    }

    private static String withoutComment(String text) {
        return Texts.trimmed(COMMENT.matcher(text).replaceFirst(""));
    }

    private static boolean startsWithQuote(String written) {
        return !written.isEmpty() && ("\"'" + CURLY_QUOTES).indexOf(written.charAt(0)) >= 0;
    }

    /**
     * Formats a value for a configuration file, with quotes if it needs them.
     *
     * @return empty if the file format can't represent the value, for example because it contains a line break
     */
    static Optional<String> format(String value) {
        for (String form : new String[] {value, '"' + value + '"', "'" + value + "'"}) {
            if (form.lines().count() == 1
                    && Texts.trimmed(form).equals(form)
                    && parseValue(form).filter(value::equals).isPresent()) {
                return Optional.of(form);
            }
        }
        return Optional.empty();
    }
}
