package dev.huck.service.http.api;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The types without parts, with their JSON and the texts that they accept. */
enum ScalarType implements ValueType {
    BOOLEAN(Json.BOOLEAN, "", "true or false", "boolean", "java.lang.Boolean"),
    BYTE(Json.INTEGER, "int32", "an integer from -128 to 127", "byte", "java.lang.Byte"),
    SHORT(Json.INTEGER, "int32", "an integer from -32768 to 32767", "short", "java.lang.Short"),
    INT(Json.INTEGER, "int32", "an integer of 32 bits", "int", "java.lang.Integer"),
    LONG(Json.EXACT_NUMBER, "int64", "an integer of 64 bits", "long", "java.lang.Long"),
    BIG_INTEGER(Json.EXACT_NUMBER, "big-integer", "an integer", "java.math.BigInteger"),
    BIG_DECIMAL(Json.EXACT_NUMBER, "decimal", "a decimal number", "java.math.BigDecimal"),
    FLOAT(Json.NUMBER, "float", "a number in the range of a float", "float", "java.lang.Float"),
    DOUBLE(Json.NUMBER, "double", "a number in the range of a double", "double", "java.lang.Double"),
    STRING(Json.STRING, "", "a string", "java.lang.String"),
    CHARS(Json.STRING, "", "a string", "[C"),
    CHAR(Json.STRING, "", "a string of one character", "char", "java.lang.Character"),
    BYTES(Json.STRING, "", "a string in Base64", "[B"),
    UUID("uuid", "123e4567-e89b-12d3-a456-426614174000", java.util.UUID.class),
    // JSON Schema's format "duration" has neither fractions nor signs.
    DURATION("", "PT1M30S", Duration.class),
    PERIOD("", "P1Y2M3D", Period.class),
    INSTANT("date-time", "2030-01-31T12:00:00Z", Instant.class),
    OFFSET_DATE_TIME("date-time", "2030-01-31T12:00:00+01:00", OffsetDateTime.class),
    ZONED_DATE_TIME("", "2030-01-31T12:00:00+01:00[Europe/Paris]", ZonedDateTime.class),
    LOCAL_DATE("date", "2030-01-31", LocalDate.class),
    LOCAL_DATE_TIME("", "2030-01-31T12:00:00", LocalDateTime.class),
    LOCAL_TIME("", "12:00:00", LocalTime.class),
    OFFSET_TIME("", "12:00:00+01:00", OffsetTime.class),
    MONTH_DAY("", "--01-31", MonthDay.class),
    YEAR_MONTH("", "2030-01", YearMonth.class),
    YEAR("", "2030", Year.class),
    ZONE_ID("", "Europe/Paris", ZoneId.class),
    ZONE_OFFSET("", "+01:00", ZoneOffset.class);

    /** How JSON has a value. */
    enum Json {
        BOOLEAN,
        INTEGER,
        /** A number, or one of the strings of {@link #isNotFinite}. */
        NUMBER,
        /** A number that JavaScript could round, and that HTTP therefore has as a string. */
        EXACT_NUMBER,
        STRING
    }

    static final String INTEGER_SYNTAX = "-?(0|[1-9][0-9]*)";
    static final String NUMBER_SYNTAX = INTEGER_SYNTAX + "(\\.[0-9]+)?([eE][-+]?[0-9]+)?";

    /** The limit of typed services. Parsing a much longer number would block the thread. */
    private static final int MAX_NUMBER_LENGTH = 10_000;

    private static final Pattern NUMBER_PATTERN = Pattern.compile(NUMBER_SYNTAX);
    private static final Pattern UUID_PATTERN = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Jackson's format, which differs from the JDK's outside the years 1000 to 9999. */
    private static final DateTimeFormatter YEAR_MONTH_FORMAT = DateTimeFormatter.ofPattern("u-MM", Locale.ROOT);

    final Json json;

    /** The format in JSON Schema; empty if there is none. */
    final String format;

    /** What a value must be, for an error. */
    final String expected;

    /** Empty if the syntax needs no example. */
    final String example;

    @SuppressWarnings("ImmutableEnumChecker") // The set is immutable.
    private final Set<String> javaNames;

    ScalarType(Json json, String format, String expected, String... javaNames) {
        this(json, format, expected, "", Set.of(javaNames));
    }

    ScalarType(String format, String example, Class<?> type) {
        this(Json.STRING, format, "a string such as \"" + example + "\"", example, Set.of(type.getName()));
    }

    ScalarType(Json json, String format, String expected, String example, Set<String> javaNames) {
        this.json = json;
        this.format = format;
        this.expected = expected;
        this.example = example;
        this.javaNames = javaNames;
    }

    /** Returns null if the class is no scalar. */
    static @Nullable ScalarType ofClass(String name) {
        for (ScalarType each : values()) {
            if (each.javaNames.contains(name)) {
                return each;
            }
        }
        return null;
    }

    static boolean isNotFinite(String text) {
        return text.equals("NaN") || text.equals("Infinity") || text.equals("-Infinity");
    }

    /** Returns the value of a text; null if the text is invalid. It is stricter than Jackson, which would take "" for null or 0. */
    @Nullable
    Object parse(String text) {
        if (text.length() > MAX_NUMBER_LENGTH && this != STRING && this != CHARS && this != BYTES) {
            return null;
        }
        try {
            return switch (this) {
                case BOOLEAN -> text.equals("true") || text.equals("false") ? text : null;
                case BYTE -> isInteger(text) ? Byte.valueOf(text) : null;
                case SHORT -> isInteger(text) ? Short.valueOf(text) : null;
                case INT -> isInteger(text) ? Integer.valueOf(text) : null;
                case LONG -> isInteger(text) ? Long.valueOf(text) : null;
                case BIG_INTEGER -> isInteger(text) ? new BigInteger(text) : null;
                case BIG_DECIMAL -> isNumber(text) ? new BigDecimal(text) : null;
                case FLOAT ->
                    isNotFinite(text) || (isNumber(text) && Float.isFinite(Float.parseFloat(text))) ? text : null;
                case DOUBLE ->
                    isNotFinite(text) || (isNumber(text) && Double.isFinite(Double.parseDouble(text))) ? text : null;
                case STRING, CHARS -> text;
                case CHAR -> text.length() == 1 ? text : null;
                case BYTES -> Base64.getDecoder().decode(text);
                case UUID -> UUID_PATTERN.matcher(text).matches() ? text.toLowerCase(Locale.ROOT) : null;
                case DURATION -> Duration.parse(text);
                case PERIOD -> Period.parse(text);
                case INSTANT -> Instant.parse(text);
                case OFFSET_DATE_TIME -> OffsetDateTime.parse(text);
                case ZONED_DATE_TIME -> ZonedDateTime.parse(text);
                case LOCAL_DATE -> LocalDate.parse(text);
                case LOCAL_DATE_TIME -> LocalDateTime.parse(text);
                case LOCAL_TIME -> LocalTime.parse(text);
                case OFFSET_TIME -> OffsetTime.parse(text);
                case MONTH_DAY -> MonthDay.parse(text);
                case YEAR_MONTH -> YearMonth.parse(text, YEAR_MONTH_FORMAT);
                case YEAR -> isInteger(text) ? Year.of(Integer.parseInt(text)) : null;
                case ZONE_ID -> ZoneId.of(text);
                case ZONE_OFFSET -> ZoneOffset.of(text);
            };
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
            return null;
        }
    }

    /** Matches {@link #INTEGER_SYNTAX}. Java's parsers also take a plus sign, and the digits of other scripts. */
    static boolean isInteger(String text) {
        int start = text.startsWith("-") ? 1 : 0;
        for (int i = start; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return text.length() == start + 1 || (text.length() > start && text.charAt(start) != '0');
    }

    private static boolean isNumber(String text) {
        return NUMBER_PATTERN.matcher(text).matches();
    }
}
