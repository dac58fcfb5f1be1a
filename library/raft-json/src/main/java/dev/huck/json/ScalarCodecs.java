package dev.huck.json;

import java.math.BigDecimal;
import java.math.BigInteger;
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
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The codecs of numbers, texts and times. Their bytes sort as {@code compareTo} does. Snapshots contain these forms. */
final class ScalarCodecs {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final Map<String, BinaryCodec> BY_NAME = new HashMap<>();

    /** Numbers that differ only in their scale are the same key, as in a {@code TreeMap}. */
    private static final BinaryCodec DECIMAL_KEY =
            BinaryCodec.of(BigDecimal.class, ScalarCodecs::writeDecimalKey, ScalarCodecs::readDecimalKey);

    static {
        addNumbers();
        addTimes();
        add(String.class, (value, out) -> out.writeString(value), ByteReader::readString);
        add(
                UUID.class,
                (value, out) -> out.writeFixedLong(value.getMostSignificantBits())
                        .writeFixedLong(value.getLeastSignificantBits()),
                in -> new UUID(in.readFixedLong(), in.readFixedLong()));
        Map.of(
                        "long",
                        "Long",
                        "int",
                        "Integer",
                        "short",
                        "Short",
                        "byte",
                        "Byte",
                        "char",
                        "Character",
                        "boolean",
                        "Boolean",
                        "double",
                        "Double",
                        "float",
                        "Float")
                .forEach((primitive, boxed) -> BY_NAME.put(primitive, BY_NAME.get(boxed)));
    }

    private ScalarCodecs() {}

    /** Returns the codec for a class of the JDK, by its simple name; null if the class is no scalar, or has no order for a key. */
    static @Nullable BinaryCodec find(String name, boolean isKey) {
        if (isKey && (name.equals("Period") || name.equals("ZoneId"))) {
            return null;
        }
        return isKey && name.equals("BigDecimal") ? DECIMAL_KEY : BY_NAME.get(name);
    }

    private static <T> void add(Class<T> type, BiConsumer<T, ByteWriter> writer, Function<ByteReader, T> reader) {
        BY_NAME.put(type.getSimpleName(), BinaryCodec.of(type, writer, reader));
    }

    /** All integers have the same form, so that a program may widen their type. */
    private static void addNumbers() {
        add(Long.class, (value, out) -> out.writeLong(value), ByteReader::readLong);
        add(Integer.class, (value, out) -> out.writeLong(value), ByteReader::readInt);
        add(Short.class, (value, out) -> out.writeLong(value), in -> (short) in.readLong());
        add(Byte.class, (value, out) -> out.writeLong(value), in -> (byte) in.readLong());
        add(Character.class, (value, out) -> out.writeLong(value), in -> (char) in.readLong());
        add(Boolean.class, (value, out) -> out.writeByte(value ? 1 : 0), in -> in.readByte() != 0);
        add(Double.class, (value, out) -> writeDouble(value, out), ScalarCodecs::readDouble);
        add(Float.class, (value, out) -> writeDouble(value, out), in -> (float) readDouble(in));
        add(BigInteger.class, ScalarCodecs::writeBigInteger, ScalarCodecs::readBigInteger);
        add(
                BigDecimal.class,
                (value, out) -> writeBigInteger(value.unscaledValue(), out.writeLong(value.scale())),
                in -> {
                    int scale = in.readInt();
                    return new BigDecimal(readBigInteger(in), scale);
                });
    }

    private static void addTimes() {
        add(Instant.class, ScalarCodecs::writeInstant, ScalarCodecs::readInstant);
        add(
                Duration.class,
                (value, out) -> out.writeLong(value.toSeconds()).writeLong(value.toNanosPart()),
                in -> Duration.ofSeconds(in.readLong(), in.readLong()));
        add(
                LocalDate.class,
                (value, out) -> out.writeLong(value.toEpochDay()),
                in -> LocalDate.ofEpochDay(in.readLong()));
        add(
                LocalTime.class,
                (value, out) -> out.writeLong(value.toNanoOfDay()),
                in -> LocalTime.ofNanoOfDay(in.readLong()));
        add(
                LocalDateTime.class,
                (value, out) -> writeInstant(value.toInstant(ZoneOffset.UTC), out),
                in -> LocalDateTime.ofInstant(readInstant(in), ZoneOffset.UTC));
        add(Year.class, (value, out) -> out.writeLong(value.getValue()), in -> Year.of(in.readInt()));
        add(
                YearMonth.class,
                (value, out) -> out.writeLong(value.getYear()).writeLong(value.getMonthValue()),
                in -> YearMonth.of(in.readInt(), in.readInt()));
        add(
                MonthDay.class,
                (value, out) -> out.writeLong(value.getMonthValue()).writeLong(value.getDayOfMonth()),
                in -> MonthDay.of(in.readInt(), in.readInt()));
        add(
                Period.class,
                (value, out) -> out.writeLong(value.getYears())
                        .writeLong(value.getMonths())
                        .writeLong(value.getDays()),
                in -> Period.of(in.readInt(), in.readInt(), in.readInt()));
        add(ZoneId.class, (value, out) -> out.writeString(value.getId()), in -> ZoneId.of(in.readString()));
        add(
                ZoneOffset.class,
                (value, out) -> out.writeLong(-value.getTotalSeconds()),
                in -> ZoneOffset.ofTotalSeconds(-in.readInt()));
        add(OffsetDateTime.class, ScalarCodecs::writeOffsetDateTime, ScalarCodecs::readOffsetDateTime);
        add(
                ZonedDateTime.class,
                (value, out) -> {
                    writeOffsetDateTime(value.toOffsetDateTime(), out);
                    out.writeString(value.getZone().getId());
                },
                in -> readOffsetDateTime(in).atZoneSameInstant(ZoneId.of(in.readString())));
        add(
                OffsetTime.class,
                (value, out) -> {
                    int offset = value.getOffset().getTotalSeconds();
                    out.writeLong(value.toLocalTime().toNanoOfDay() - offset * NANOS_PER_SECOND)
                            .writeLong(offset);
                },
                in -> {
                    long nanos = in.readLong();
                    int offset = in.readInt();
                    return LocalTime.ofNanoOfDay(nanos + offset * NANOS_PER_SECOND)
                            .atOffset(ZoneOffset.ofTotalSeconds(offset));
                });
    }

    private static void writeInstant(Instant value, ByteWriter out) {
        out.writeLong(value.getEpochSecond()).writeLong(value.getNano());
    }

    private static Instant readInstant(ByteReader in) {
        return Instant.ofEpochSecond(in.readLong(), in.readLong());
    }

    private static void writeOffsetDateTime(OffsetDateTime value, ByteWriter out) {
        writeInstant(value.toInstant(), out);
        out.writeLong(value.getOffset().getTotalSeconds());
    }

    private static OffsetDateTime readOffsetDateTime(ByteReader in) {
        return readInstant(in).atOffset(ZoneOffset.ofTotalSeconds(in.readInt()));
    }

    private static void writeDouble(double value, ByteWriter out) {
        out.writeFixedLong(invertIfNegative(Double.doubleToLongBits(value)));
    }

    private static double readDouble(ByteReader in) {
        return Double.longBitsToDouble(invertIfNegative(in.readFixedLong()));
    }

    private static long invertIfNegative(long bits) {
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    private static void writeBigInteger(BigInteger value, ByteWriter out) {
        byte[] bytes = value.toByteArray();
        out.writeLong(value.signum() < 0 ? -bytes.length : bytes.length).write(bytes);
    }

    private static BigInteger readBigInteger(ByteReader in) {
        return new BigInteger(in.read(Math.abs(in.readInt())));
    }

    /** Writes the sign, the exponent, and the digits, which end with a zero. A negative number has the opposite order. */
    private static void writeDecimalKey(BigDecimal value, ByteWriter out) {
        int sign = value.signum();
        BigDecimal magnitude = value.abs().stripTrailingZeros();
        out.writeLong(sign).writeLong(sign * ((long) magnitude.precision() - magnitude.scale()));
        magnitude.unscaledValue().toString().chars().forEach(digit -> out.writeByte(sign < 0 ? ~digit : digit));
        out.writeByte(sign < 0 ? ~0 : 0);
    }

    private static BigDecimal readDecimalKey(ByteReader in) {
        int sign = in.readInt();
        long exponent = sign * in.readLong();
        int mask = sign < 0 ? 0xFF : 0;
        StringBuilder digits = new StringBuilder();
        for (int digit = in.readByte() ^ mask; digit != 0; digit = in.readByte() ^ mask) {
            digits.append((char) digit);
        }
        BigDecimal magnitude = new BigDecimal(new BigInteger(digits.toString()), (int) (digits.length() - exponent));
        return sign == 0 ? BigDecimal.ZERO : sign < 0 ? magnitude.negate() : magnitude;
    }
}
