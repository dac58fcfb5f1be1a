package dev.huck.server;

import dev.huck.common.Texts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a configuration file with one setting per line: {@code durability medium}, {@code durability = medium} or, as
 * on the command line, {@code --durability=medium}. A {@code #} at the start of a line or after a space begins a
 * comment. A value may be quoted; there are no escape sequences. Lines with a {@link RedisDirective}
 * follow Redis's rules instead.
 */
final class ConfigurationFile {
    /**
     * Matches a name and a value. A colon separates them only if it directly follows the name or stands between spaces;
     * otherwise it is part of an address, as in {@code addr :7481} and {@code addr ::1}.
     */
    private static final Pattern LINE = pattern("-{0,2}([\\w-]+)(?:(?:\\s*=\\s*|:\\s*|\\s+:\\s+|\\s+)(.*))?");

    private static final Pattern COMMENT = pattern("(?:^|\\s)#.*");
    /** Matches what other formats take for a comment. */
    private static final Pattern FOREIGN_COMMENT = pattern("\\s;|[;#]\\s|;$|\\s//");

    private static final String CURLY_QUOTES = "\u201c\u201d\u201e\u2018\u2019\u201a\u00ab\u00bb";

    /** The settings that Redis has too. In a file with Redis directives, their last line counts. */
    private static final Set<String> SHARED_WITH_REDIS = Set.of("port", "dir", "loglevel");

    private final CommandLineSyntax syntax;
    private final UsageErrors mistakes;
    private final Map<String, SettingValue> settings = new LinkedHashMap<>();
    private final RedisConfiguration redis;
    /** The included files that are being read. */
    private final Set<String> including = new HashSet<>();

    private boolean isRedisFile;

    /** Creates a configuration without settings. */
    ConfigurationFile(CommandLineSyntax syntax, UsageErrors mistakes) {
        this.syntax = syntax;
        this.mistakes = mistakes;
        this.redis = new RedisConfiguration(settings, mistakes);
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
     * @throws UsageException if the file can't be read
     */
    static ConfigurationFile read(SettingValue file, CommandLineSyntax syntax, UsageErrors mistakes) {
        ConfigurationFile reader = new ConfigurationFile(syntax, mistakes);
        reader.parse(file);
        reader.redis.translate();
        return reader;
    }

    /** The values of Huck's settings by name, including those that Redis directives give. */
    Map<String, SettingValue> settings() {
        return settings;
    }

    RedisConfiguration redis() {
        return redis;
    }

    private void parse(SettingValue file) {
        List<String> lines =
                TextFileReader.text(file).lines().map(Texts::trimmed).toList();
        isRedisFile |= lines.stream().map(LINE::matcher).anyMatch(line -> line.matches() && isRedisDirective(line));
        for (int i = 0; i < lines.size(); i++) {
            String place = file.value() + ":" + (i + 1);
            String text = lines.get(i);
            if (!text.isEmpty() && !text.startsWith("#")) {
                mistakes.collect(() -> parseLine(place, text));
            }
        }
    }

    private static String name(Matcher line) {
        return line.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private boolean isRedisDirective(Matcher line) {
        return !syntax.names().contains(name(line)) && RedisDirectiveTable.contains(name(line));
    }

    /** Reads the files that an {@code include} names. The last part of the path may have wildcards. */
    private void include(RedisDirective line) {
        String path = redis.path(line);
        int slash = path.lastIndexOf('/') + 1;
        List<String> files = new ArrayList<>();
        if (path.substring(slash).matches(".*[*?\\[].*")) {
            try (DirectoryStream<Path> found =
                    Files.newDirectoryStream(Path.of(path.substring(0, slash)), path.substring(slash))) {
                found.forEach(each -> files.add(each.toString()));
            } catch (IOException | IllegalArgumentException e) {
                throw line.invalid("the files can't be listed: " + e);
            }
        } else {
            files.add(path);
        }
        for (String file : files.stream().sorted().toList()) {
            if (!including.add(file)) {
                throw line.invalid(file + " includes itself");
            }
            mistakes.collect(() -> parse(line.asSetting(file, false)));
            including.remove(file);
        }
    }

    private void parseLine(String place, String text) {
        Matcher setting = LINE.matcher(text);
        if (!setting.matches()) {
            throw new UsageException(place + ": not a setting; write a name, a space and a value");
        }
        String name = name(setting);
        if (isRedisDirective(setting)) {
            RedisDirective directive = RedisDirective.parse(place, name, text.substring(setting.end(1)));
            if (name.equals("include")) {
                include(directive);
            } else {
                redis.add(directive);
            }
            return;
        }
        if (!syntax.names().contains(name)) {
            // The message omits the value, which may be a password.
            throw new UsageException(
                    place + ": unknown setting '" + setting.group(1) + "'" + syntax.suggestion("", name));
        }
        if (name.equals(Setting.CONFIG.longName())) {
            throw new UsageException(
                    place + ": a configuration file can't include another one with config; use include");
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
        if (Setting.isPath(name)
                && !startsWithQuote(written)
                && FOREIGN_COMMENT.matcher(value).find()) {
            mistakes.addCommentInPath(given, "begin it with a space and #, or put the path in quotes");
        }
        SettingValue earlier = settings.put(name, given);
        if (earlier != null && !(isRedisFile && SHARED_WITH_REDIS.contains(name))) {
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
                    && (startsWithQuote(form) || !FOREIGN_COMMENT.matcher(form).find())
                    && parseValue(form).filter(value::equals).isPresent()) {
                return Optional.of(form);
            }
        }
        return Optional.empty();
    }
}
