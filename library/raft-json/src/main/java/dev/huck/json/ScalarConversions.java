package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonToken;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Decides whether a value that was read from a JSON scalar still is the value that was saved. */
final class ScalarConversions {
    private static final Set<Class<?>> OTHER_SCALARS = Set.of(
            Boolean.class,
            AtomicBoolean.class,
            Character.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class);

    private ScalarConversions() {}

    /** Whether Jackson converts other kinds of values to this class. */
    static boolean isChecked(Class<?> type) {
        return ObjectTraits.isFromJdk(type)
                && (type.isPrimitive()
                        || (Number.class.isAssignableFrom(type) && type != Number.class)
                        || CharSequence.class.isAssignableFrom(type)
                        || type.getPackageName().equals("java.time")
                        || OTHER_SCALARS.contains(type));
    }

    static boolean isUnchanged(JsonToken token, String text, @Nullable Object read) {
        Object value = content(read);
        if (value == null) {
            return token == JsonToken.VALUE_NULL;
        }
        if (value instanceof Boolean || value instanceof AtomicBoolean) {
            return token.isBoolean();
        }
        if (value instanceof Number number) {
            boolean isSameText = text.equals(number.toString());
            // JSON has no numbers for NaN and the infinities.
            return token.isNumeric()
                    ? isSameText || isSameNumber(new BigDecimal(text), number)
                    : isSameText && !Double.isFinite(number.doubleValue());
        }
        return token == JsonToken.VALUE_STRING && usesWholeText(text, value);
    }

    private static @Nullable Object content(@Nullable Object value) {
        if (value instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        }
        if (value instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        }
        if (value instanceof OptionalDouble number) {
            return number.isPresent() ? number.getAsDouble() : null;
        }
        return value;
    }

    static boolean isSameNumber(BigDecimal saved, Number value) {
        if (!(value instanceof Double || value instanceof Float)) {
            return saved.compareTo(new BigDecimal(value.toString())) == 0;
        }
        if (!Double.isFinite(value.doubleValue())) {
            return false;
        }
        // JDKs print different digits for some numbers, so the value only has to agree with the digits that were saved.
        return saved.compareTo(new BigDecimal(value.toString())) == 0
                || ((value.doubleValue() != 0 || saved.signum() == 0)
                        && new BigDecimal(value.doubleValue())
                                        .subtract(saved)
                                        .abs()
                                        .compareTo(saved.ulp())
                                < 0);
    }

    /** Jackson drops the parts of a time that the class lacks, and reads digits as the position of a constant. */
    @SuppressWarnings("EnumOrdinal") // the position is what must not have been used
    private static boolean usesWholeText(String text, Object value) {
        if (value instanceof LocalDate || value instanceof LocalTime) {
            return !text.contains("T");
        }
        if (value instanceof LocalDateTime) {
            return !text.endsWith("Z");
        }
        if (value instanceof Instant) {
            return text.endsWith("Z");
        }
        if (value instanceof OffsetDateTime) {
            return text.contains("T") && !text.endsWith("]");
        }
        return !(value instanceof Enum<?> constant)
                || !text.equals(Integer.toString(constant.ordinal()))
                || hasOwnName(constant);
    }

    private static boolean hasOwnName(Enum<?> constant) {
        return Arrays.stream(constant.getDeclaringClass().getFields())
                .anyMatch(field ->
                        field.getName().equals(constant.name()) && field.isAnnotationPresent(JsonProperty.class));
    }
}
