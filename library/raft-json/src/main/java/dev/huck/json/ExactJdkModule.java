package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.ArrayBlockingQueueDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.CollectionType;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.InvalidMarkException;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Base64;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.TimeZone;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Saves the JDK's values of which Jackson would lose a part, such as a pattern's flags. Each is a text of words. */
@SuppressWarnings("JavaUtilDate") // The state's author has chosen these classes.
final class ExactJdkModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    ExactJdkModule() {
        add(Path.class, Path::toString, Path::of);
        add(Pattern.class, pattern -> pattern.flags() + " " + pattern.pattern(), text -> {
            String[] words = text.split(" ", 2);
            return Pattern.compile(words[1], Integer.parseInt(words[0]));
        });
        add(File.class, File::getPath, File::new);
        add(Calendar.class, ExactJdkModule::describe, ExactJdkModule::parseCalendar);
        addKey(Calendar.class, ExactJdkModule::describe, ExactJdkModule::parseCalendar);
        add(GregorianCalendar.class, ExactJdkModule::describe, text -> (GregorianCalendar) parseCalendar(text));
        addKey(GregorianCalendar.class, ExactJdkModule::describe, text -> (GregorianCalendar) parseCalendar(text));
        addKey(Date.class, ExactJdkModule::describeKey, text -> new Date(Long.parseLong(text)));
        add(TimeZone.class, ExactJdkModule::idOf, TimeZone::getTimeZone);
        add(ByteBuffer.class, ExactJdkModule::describe, ExactJdkModule::parseBuffer);
        add(InetAddress.class, InetAddress::toString, ExactJdkModule::parseAddress);
        add(InetSocketAddress.class, ExactJdkModule::describe, ExactJdkModule::parseSocketAddress);
        if (ModuleLayer.boot().findModule("java.sql").isPresent()) {
            SqlTypes.addTo(this);
        }
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        // Jackson lets no module wrap the reader that it creates for this class, so no hint could give the queue its
        // bound.
        context.addDeserializers(new Deserializers.Base() {
            @Override
            public @Nullable JsonDeserializer<?> findCollectionDeserializer(
                    CollectionType type,
                    DeserializationConfig config,
                    BeanDescription bean,
                    TypeDeserializer types,
                    JsonDeserializer<?> elements) {
                @SuppressWarnings("unchecked") // Jackson has chosen it for these elements.
                JsonDeserializer<Object> reader = (JsonDeserializer<Object>) elements;
                return type.hasRawClass(ArrayBlockingQueue.class)
                        ? new ArrayBlockingQueueDeserializer(type, reader, types, new ValueInstantiator.Base(type))
                        : null;
            }
        });
    }

    /** This class is loaded only if the runtime has the module {@code java.sql}. */
    private static final class SqlTypes {
        static void addTo(ExactJdkModule module) {
            addMillis(module, java.sql.Date.class, java.sql.Date::new);
            addMillis(module, Time.class, Time::new);
            Function<Timestamp, String> write = time -> time.toInstant().toString();
            Function<String, Timestamp> read = text -> Timestamp.from(Instant.parse(text));
            module.add(Timestamp.class, write, read);
            module.addKey(Timestamp.class, write, read);
        }

        private static <T extends Date> void addMillis(ExactJdkModule module, Class<T> type, LongFunction<T> create) {
            Function<T, String> write = date -> Long.toString(date.getTime());
            Function<String, T> read = text -> create.apply(Long.parseLong(text));
            module.add(type, write, read);
            module.addKey(type, write, read);
        }
    }

    static boolean affects(Class<?> type) {
        return Stream.of(
                        Path.class,
                        File.class,
                        Pattern.class,
                        Date.class,
                        Calendar.class,
                        TimeZone.class,
                        ByteBuffer.class,
                        InetAddress.class,
                        InetSocketAddress.class,
                        ArrayBlockingQueue.class)
                .anyMatch(exact -> exact.isAssignableFrom(type));
    }

    private <T> void addKey(Class<T> type, Function<T, String> write, Function<String, T> read) {
        addKeySerializer(type, new JsonSerializer<T>() {
            @Override
            public void serialize(T key, JsonGenerator out, SerializerProvider provider) throws IOException {
                out.writeFieldName(write.apply(key));
            }
        });
        addKeyDeserializer(type, new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) {
                return read.apply(text);
            }
        });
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

    private static String describeKey(Date key) {
        if (key.getClass() != Date.class) {
            throw new IllegalArgumentException(
                    "a " + key.getClass().getName() + " as a key would become a java.util.Date: declare its class");
        }
        return Long.toString(key.getTime());
    }

    private static String idOf(TimeZone zone) {
        TimeZone known = TimeZone.getTimeZone(zone.getID());
        if (!known.getID().equals(zone.getID()) || !known.hasSameRules(zone)) {
            throw new IllegalArgumentException(
                    "the time zone " + zone.getID() + " has rules of its own: use one of TimeZone.getTimeZone");
        }
        return zone.getID();
    }

    private static String describe(Calendar calendar) {
        long gregorianChange = calendar instanceof GregorianCalendar gregorian
                ? gregorian.getGregorianChange().getTime()
                : 0;
        return calendar.getCalendarType() + " " + calendar.getTimeInMillis() + " " + calendar.getFirstDayOfWeek() + " "
                + calendar.getMinimalDaysInFirstWeek() + " " + calendar.isLenient() + " "
                + gregorianChange + " " + idOf(calendar.getTimeZone());
    }

    private static Calendar parseCalendar(String text) {
        String[] words = text.split(" ", 7);
        Calendar calendar = new Calendar.Builder()
                .setCalendarType(words[0])
                .setInstant(Long.parseLong(words[1]))
                .setWeekDefinition(Integer.parseInt(words[2]), Integer.parseInt(words[3]))
                .setTimeZone(TimeZone.getTimeZone(words[6]))
                .build();
        if (calendar instanceof GregorianCalendar gregorian) {
            gregorian.setGregorianChange(new Date(Long.parseLong(words[5])));
            // This computes the fields again, which depend on that date.
            gregorian.clear();
            gregorian.setTimeInMillis(Long.parseLong(words[1]));
        }
        calendar.setLenient(Boolean.parseBoolean(words[4]));
        return calendar;
    }

    private static String describe(ByteBuffer buffer) {
        byte[] content = new byte[buffer.capacity()];
        buffer.duplicate().clear().get(content);
        return buffer.position() + " " + buffer.limit() + " " + buffer.order() + " " + markOf(buffer) + " "
                + buffer.isReadOnly() + " " + Base64.getEncoder().encodeToString(content);
    }

    private static int markOf(ByteBuffer buffer) {
        try {
            return buffer.duplicate().reset().position();
        } catch (InvalidMarkException none) {
            return -1;
        }
    }

    private static ByteBuffer parseBuffer(String text) {
        String[] words = text.split(" ", 6);
        ByteBuffer buffer = ByteBuffer.wrap(Base64.getDecoder().decode(words[5]));
        int mark = Integer.parseInt(words[3]);
        if (mark >= 0) {
            buffer.position(mark).mark();
        }
        return (Boolean.parseBoolean(words[4]) ? buffer.asReadOnlyBuffer() : buffer)
                .order(words[2].equals("BIG_ENDIAN") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN)
                .limit(Integer.parseInt(words[1]))
                .position(Integer.parseInt(words[0]));
    }

    /** The text has the address in digits after its host's name, so no name server is asked. */
    @SuppressWarnings("AddressSelection") // Digits are only one address.
    private static InetAddress parseAddress(String text) {
        int slash = text.lastIndexOf('/');
        try {
            InetAddress address = InetAddress.getByName(text.substring(slash + 1));
            return slash == 0 ? address : InetAddress.getByAddress(text.substring(0, slash), address.getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static String describe(InetSocketAddress address) {
        return address.getPort() + " " + address.isUnresolved() + " "
                + (address.isUnresolved() ? address.getHostString() : address.getAddress());
    }

    private static InetSocketAddress parseSocketAddress(String text) {
        String[] words = text.split(" ", 3);
        int port = Integer.parseInt(words[0]);
        return Boolean.parseBoolean(words[1])
                ? InetSocketAddress.createUnresolved(words[2], port)
                : new InetSocketAddress(parseAddress(words[2]), port);
    }
}
