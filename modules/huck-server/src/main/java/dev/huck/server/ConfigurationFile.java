package dev.huck.server;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Settings from a file, one per line: {@code durability medium}, {@code durability = medium} or, as on the command line,
 * {@code --durability=medium}. What follows a {@code #} that begins a line, or comes after a space, is a comment. A value may
 * be quoted, and is taken as it is: a backslash is a backslash.
 */
final class ConfigurationFile {
    /** A colon belongs to an address unless it stands at the name or between spaces: {@code addr :7481}, {@code addr ::1}. */
    private static final Pattern LINE = pattern("-{0,2}([\\w-]+)(?:(?:\\s*=\\s*|:\\s*|\\s+:\\s+|\\s+)(.*))?");

    private static final Pattern COMMENT = pattern("(?:^|\\s)#.*");
    private static final String CURLY_QUOTES = "\u201c\u201d\u201e\u2018\u2019\u201a\u00ab\u00bb";

    private final CommandLineSyntax syntax;
    private final Map<String, Given> settings = new LinkedHashMap<>();

    private ConfigurationFile(CommandLineSyntax syntax) {
        this.syntax = syntax;
    }

    /** Spaces of all kinds count as such. */
    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.UNICODE_CHARACTER_CLASS | Pattern.DOTALL);
    }

    /**
     * Reads a file.
     *
     * @param file the option that names it
     * @param syntax knows all settings
     * @param mistakes takes those in the file's lines, with their numbers
     * @return the values by name
     * @throws UsageException if the file can't be read
     */
    static Map<String, Given> read(Given file, CommandLineSyntax syntax, Mistakes mistakes) {
        ConfigurationFile reader = new ConfigurationFile(syntax);
        int number = 0;
        for (String line : TextFile.text(file).lines().toList()) {
            number++;
            String place = file.value() + ":" + number;
            String text = TextFile.trimmed(line);
            if (!text.isEmpty() && !text.startsWith("#")) {
                mistakes.in(() -> reader.line(place, text));
            }
        }
        return reader.settings;
    }

    private void line(String place, String text) {
        Matcher setting = LINE.matcher(text);
        if (!setting.matches()) {
            throw new UsageException(place + ": not a setting; write a name, a space and a value");
        }
        String name = setting.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
        if (!syntax.names().contains(name)) {
            // Without the value: it may be a password.
            throw new UsageException(place + ": unknown setting '" + setting.group(1) + "'" + syntax.meant("", name));
        }
        if (name.equals(Setting.CONFIG.longName())) {
            throw new UsageException(place + ": a configuration file can't include another one");
        }
        String written = setting.group(2) == null ? "" : setting.group(2);
        if (syntax.isSecret(name)
                && !isQuoted(written)
                && COMMENT.matcher(written).find()) {
            throw new UsageException(
                    place + ": " + name + ": put the value in quotes, as a # after a space begins a comment");
        }
        String value = value(written)
                .orElseThrow(() -> new UsageException(place + ": " + name
                        + ": put the whole value between two straight quotes (\" or '), or leave them out"));
        if (value.isEmpty() && syntax.flags().contains(name)) {
            value = "true";
        } else if (value.isEmpty()) {
            throw new UsageException(place + ": " + name + " has no value");
        }
        Given given = new Given(place + ": " + name, value, Source.FILE, syntax.isSecret(name));
        Given earlier = settings.putIfAbsent(name, given);
        if (earlier != null) {
            if (!name.equals(Setting.JOIN.longName())) {
                throw new UsageException(place + ": " + name + " is set twice");
            }
            settings.put(name, given.with(earlier.value() + "," + value));
        }
    }

    /**
     * A value without its quotes and the comment after it. A quote within the value needs no escape.
     *
     * @param written what follows the name
     * @return empty if quotes don't match
     */
    private static Optional<String> value(String written) {
        if (!isQuoted(written)) {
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
        return TextFile.trimmed(COMMENT.matcher(text).replaceFirst(""));
    }

    private static boolean isQuoted(String written) {
        return !written.isEmpty() && ("\"'" + CURLY_QUOTES).indexOf(written.charAt(0)) >= 0;
    }

    /**
     * A value as it is to stand in a file.
     *
     * @return empty if no file can hold it, such as one with a line break
     */
    static Optional<String> written(String value) {
        for (String form : new String[] {value, '"' + value + '"', "'" + value + "'"}) {
            if (form.lines().count() == 1
                    && TextFile.trimmed(form).equals(form)
                    && value(form).filter(value::equals).isPresent()) {
                return Optional.of(form);
            }
        }
        return Optional.empty();
    }
}
