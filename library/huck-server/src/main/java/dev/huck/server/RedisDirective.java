package dev.huck.server;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a {@code redis.conf}. Its error messages never show the values, which may be passwords.
 *
 * @param place the file and the line number
 * @param name the directive's name in lower case
 * @param values the values, without their quotes
 */
record RedisDirective(String place, String name, List<String> values) {
    /** Matches one value: a plain beginning, and an end in double or single quotes. Either part may be missing. */
    private static final Pattern VALUE = Pattern.compile(
            "\\s++([^\\s\"']*+)(?:\"((?:\\\\.|[^\"\\\\])*+)\"|'((?:\\\\'|[^'])*+)')?(?=\\s|\\z)", Pattern.DOTALL);

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|(.))", Pattern.DOTALL);
    private static final Pattern SIZE = Pattern.compile("(\\d{1,18})([kmg]?)(b?)");

    /**
     * Splits the values of a directive by Redis's rules: double quotes allow escapes such as {@code \n} and
     * {@code \x41}, and {@code #} is an ordinary character.
     *
     * @param rest the line after the directive's name
     */
    static RedisDirective parse(String place, String name, String rest) {
        RedisDirective empty = new RedisDirective(place, name, List.of());
        List<String> values = new ArrayList<>();
        Matcher value = VALUE.matcher(rest);
        for (int at = 0; at < rest.length(); at = value.end()) {
            if (!value.region(at, rest.length()).lookingAt()) {
                throw empty.invalid("put a space before each value, and close each quote at the end of its value");
            }
            String inSingleQuotes = value.group(3) == null ? "" : value.group(3).replace("\\'", "'");
            values.add(value.group(1) + (value.group(2) == null ? inSingleQuotes : empty.unescape(value.group(2))));
        }
        if (values.isEmpty()) {
            throw empty.invalid("a value is needed");
        }
        return new RedisDirective(place, name, List.copyOf(values));
    }

    private String unescape(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Matcher escape = ESCAPE.matcher(text);
        int at = 0;
        while (escape.find()) {
            bytes.writeBytes(text.substring(at, escape.start()).getBytes(StandardCharsets.UTF_8));
            if (escape.group(1) != null) {
                bytes.write(HexFormat.fromHexDigits(escape.group(1)));
            } else {
                int control = "nrtba".indexOf(escape.group(2));
                String meant = control < 0 ? escape.group(2) : "\n\r\t\b\007".substring(control, control + 1);
                bytes.writeBytes(meant.getBytes(StandardCharsets.UTF_8));
            }
            at = escape.end();
        }
        bytes.writeBytes(text.substring(at).getBytes(StandardCharsets.UTF_8));
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw invalid("the value must be text in UTF-8");
        }
    }

    /** Returns the value of a directive that takes exactly one. */
    String value() {
        if (values.size() != 1) {
            throw invalid("it takes one value; quote a value with spaces, and put a comment on a line of its own");
        }
        return values.get(0);
    }

    /** Whether the values, separated by spaces, match a regular expression in any case. */
    boolean matches(String regex) {
        return String.join(" ", values).toLowerCase(Locale.ROOT).matches(regex);
    }

    /** Parses a size in Redis's units, in which 1k is 1,000 bytes and 1kb is 1,024 bytes. Empty if it is no size. */
    static OptionalLong size(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return OptionalLong.empty();
        }
        int power = size.group(2).isEmpty() ? 0 : "kmg".indexOf(size.group(2)) + 1;
        long unit = (long) Math.pow(size.group(3).isEmpty() ? 1000 : 1024, power);
        long number = Long.parseLong(size.group(1));
        return number > Long.MAX_VALUE / unit ? OptionalLong.empty() : OptionalLong.of(number * unit);
    }

    /** Returns a value of one of Huck's settings that has this line as its origin. */
    SettingValue asSetting(String value, boolean secret) {
        return new SettingValue(toString(), value, SettingSource.FILE, secret);
    }

    UsageException invalid(String why) {
        return new UsageException(this + ": " + why);
    }

    @Override
    public String toString() {
        return place + ": " + name;
    }
}
