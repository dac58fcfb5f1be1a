package dev.huck.json;

import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The JDK's classes that a snapshot saves as one value, and that a write can change. */
final class MutableScalars {
    private static final List<Class<?>> TYPES = List.of(
            AtomicBoolean.class,
            AtomicInteger.class,
            AtomicLong.class,
            StringBuilder.class,
            StringBuffer.class,
            Calendar.class,
            Date.class,
            ByteBuffer.class);

    private MutableScalars() {}

    static boolean includes(Class<?> type) {
        return TYPES.stream().anyMatch(scalar -> scalar.isAssignableFrom(type));
    }

    /** Returns a task that gives an object its present value again. */
    @SuppressWarnings({"JavaUtilDate", "JdkObsolete"}) // The state's author has chosen these classes.
    static Runnable save(Object scalar) {
        if (scalar instanceof AtomicBoolean flag) {
            boolean value = flag.get();
            return () -> flag.set(value);
        } else if (scalar instanceof AtomicInteger number) {
            int value = number.get();
            return () -> number.set(value);
        } else if (scalar instanceof AtomicLong number) {
            long value = number.get();
            return () -> number.set(value);
        } else if (scalar instanceof StringBuilder text) {
            String value = text.toString();
            return () -> text.replace(0, text.length(), value);
        } else if (scalar instanceof StringBuffer text) {
            String value = text.toString();
            return () -> text.replace(0, text.length(), value);
        } else if (scalar instanceof Date date) {
            long millis = date.getTime();
            return date.getClass().getName().equals("java.sql.Timestamp")
                    ? Timestamps.save(date)
                    : () -> date.setTime(millis);
        } else if (scalar instanceof Calendar calendar) {
            long millis = calendar.getTimeInMillis();
            TimeZone zone = calendar.getTimeZone();
            return () -> {
                calendar.setTimeZone(zone);
                calendar.setTimeInMillis(millis);
            };
        }
        return save((ByteBuffer) scalar);
    }

    /** This class is loaded only if the runtime has the module {@code java.sql}. */
    private static final class Timestamps {
        static Runnable save(Object scalar) {
            Timestamp time = (Timestamp) scalar;
            long millis = time.getTime();
            int nanos = time.getNanos();
            return () -> {
                time.setTime(millis);
                time.setNanos(nanos);
            };
        }
    }

    private static Runnable save(ByteBuffer buffer) {
        int position = buffer.position();
        int limit = buffer.limit();
        byte[] content = new byte[buffer.isReadOnly() ? 0 : buffer.capacity()];
        buffer.duplicate().clear().get(content);
        return () -> {
            if (!buffer.isReadOnly()) {
                buffer.clear().put(content);
            }
            buffer.limit(limit).position(position);
        };
    }
}
