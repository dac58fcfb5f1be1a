package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Calendar;
import java.util.TimeZone;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Saves the JDK's values of which Jackson would lose a part, such as a pattern's flags. Each is a text of words. */
final class ExactJdkModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    ExactJdkModule() {
        add(Path.class, Path::toString, Path::of);
        add(Pattern.class, pattern -> pattern.flags() + " " + pattern.pattern(), text -> {
            String[] words = text.split(" ", 2);
            return Pattern.compile(words[1], Integer.parseInt(words[0]));
        });
        add(Calendar.class, ExactJdkModule::describe, ExactJdkModule::parseCalendar);
        add(ByteBuffer.class, ExactJdkModule::describe, ExactJdkModule::parseBuffer);
    }

    static boolean affects(Class<?> type) {
        return Stream.of(Path.class, Pattern.class, Calendar.class, ByteBuffer.class)
                .anyMatch(type::equals);
    }

    private <T> void add(Class<T> type, Function<T, String> write, Function<String, T> read) {
        addSerializer(type, new JsonSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator out, SerializerProvider provider) throws IOException {
                out.writeString(write.apply(value));
            }
        });
        addDeserializer(type, new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
                return read.apply(in.getText());
            }

            @Override
            public Class<?> handledType() {
                return type;
            }
        });
    }

    private static String describe(Calendar calendar) {
        return calendar.getCalendarType() + " " + calendar.getTimeInMillis() + " " + calendar.getFirstDayOfWeek() + " "
                + calendar.getMinimalDaysInFirstWeek() + " " + calendar.isLenient() + " "
                + calendar.getTimeZone().getID();
    }

    private static Calendar parseCalendar(String text) {
        String[] words = text.split(" ", 6);
        Calendar calendar = new Calendar.Builder()
                .setCalendarType(words[0])
                .setInstant(Long.parseLong(words[1]))
                .setWeekDefinition(Integer.parseInt(words[2]), Integer.parseInt(words[3]))
                .setTimeZone(TimeZone.getTimeZone(words[5]))
                .build();
        calendar.setLenient(Boolean.parseBoolean(words[4]));
        return calendar;
    }

    private static String describe(ByteBuffer buffer) {
        byte[] content = new byte[buffer.capacity()];
        buffer.duplicate().clear().get(content);
        return buffer.position() + " " + buffer.limit() + " " + buffer.order() + " "
                + Base64.getEncoder().encodeToString(content);
    }

    private static ByteBuffer parseBuffer(String text) {
        String[] words = text.split(" ", 4);
        return ByteBuffer.wrap(Base64.getDecoder().decode(words[3]))
                .order(words[2].equals("BIG_ENDIAN") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN)
                .limit(Integer.parseInt(words[1]))
                .position(Integer.parseInt(words[0]));
    }
}
