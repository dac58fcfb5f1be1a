package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.datatype.jdk8.Jdk8TypeModifier;
import java.lang.reflect.Field;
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
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which types a typed service can send, and which version of the service a type or a value needs. */
final class ServiceTypes {
    private static final TypeFactory TYPES = TypeFactory.defaultInstance().withModifier(new Jdk8TypeModifier());

    private static final Set<Class<?>> INTEGERS =
            Set.of(long.class, Long.class, int.class, Integer.class, short.class, Short.class, byte.class, Byte.class);
    private static final Set<Class<?>> OTHER_LITERALS = Set.of(
            boolean.class,
            Boolean.class,
            double.class,
            Double.class,
            float.class,
            Float.class,
            BigInteger.class,
            BigDecimal.class);
    private static final Set<Class<?>> TEXTS = Set.of(
            String.class,
            char.class,
            Character.class,
            UUID.class,
            Duration.class,
            Instant.class,
            LocalDate.class,
            LocalDateTime.class,
            LocalTime.class,
            MonthDay.class,
            OffsetDateTime.class,
            OffsetTime.class,
            Period.class,
            Year.class,
            YearMonth.class,
            ZoneId.class,
            ZoneOffset.class,
            ZonedDateTime.class);
    private static final Set<Class<?>> CONTAINERS =
            Set.of(Collection.class, List.class, Set.class, Map.class, Optional.class);

    private static final ClassValue<Map<String, Field>> MEMBERS_BY_NAME = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            Map<String, Field> byName = new HashMap<>();
            for (Field field : members(type)) {
                // A Kotlin property that overrides another comes first.
                byName.putIfAbsent(field.getName(), field);
                byName.putIfAbsent(StoredNames.of(field), field);
            }
            return byName;
        }
    };

    private ServiceTypes() {}

    static boolean isInteger(JavaType type) {
        return INTEGERS.contains(type.getRawClass());
    }

    /** Whether a class is sent as a record is: a record itself, or a Kotlin data class or object. */
    static boolean isRecord(Class<?> type) {
        return type.isRecord()
                || (!ObjectTraits.isFromJdk(type)
                        && (KotlinClass.of(type).isData()
                                || KotlinClass.of(type).instance() != null));
    }

    /** Throws {@link IllegalArgumentException} with advice in Kotlin's terms, if a class that can't be sent is Kotlin's. */
    static void refuseKotlinClass(Class<?> type) {
        if (KotlinClass.isKotlin(type)) {
            throw new IllegalArgumentException(type.getName() + " can't be sent: "
                    + Objects.requireNonNullElse(
                            KotlinClass.of(type).problem(), "use a data class, an object, an enum or a sealed class"));
        }
    }

    /** Whether a type's JSON is a string, other than the Base64 of bytes. */
    static boolean isText(JavaType type) {
        return type.isEnumType() || TEXTS.contains(type.getRawClass());
    }

    /**
     * Checks a type, and returns the newest version that has added a part of it.
     *
     * @throws IllegalArgumentException if the type can't be sent
     */
    static int check(JavaType type) {
        return check(type, new HashSet<>());
    }

    private static int check(JavaType type, Set<JavaType> seen) {
        Class<?> raw = type.getRawClass();
        if (!seen.add(type) || isInteger(type) || OTHER_LITERALS.contains(raw) || TEXTS.contains(raw)) {
            return 1;
        }
        if (type.isArrayType() || CONTAINERS.contains(raw)) {
            JavaType key = type.getKeyType();
            if (key != null && !isInteger(key) && !isText(key)) {
                throw new IllegalArgumentException("a map's keys must be text, integers, enums or times, not "
                        + key.toCanonical() + ": use a list of records");
            }
            return Math.max(key == null ? 1 : check(key, seen), check(type.getContentType(), seen));
        }
        if (SealedInterfaces.isSealed(raw)) {
            int newest = 1;
            for (Class<?> each : SealedInterfaces.implementations(raw)) {
                newest =
                        Math.max(newest, Math.max(SealedInterfaces.since(raw, each), check(subtype(type, each), seen)));
            }
            return newest;
        }
        if (!raw.isEnum() && !isRecord(raw)) {
            refuseKotlinClass(raw);
            throw new IllegalArgumentException(
                    type.toCanonical() + " can't be sent: use primitives, String, java.time,"
                            + " enums, records, sealed interfaces, arrays, and List, Set, Map or Optional with their element types");
        }
        if (!raw.getName().startsWith("java.")) {
            requireOpen(raw);
        }
        int newest = 1;
        for (Field field : members(raw)) {
            checkKotlinProperty(raw, field);
            int content = raw.isEnum() ? 1 : check(typeOf(field, type), seen);
            newest = Math.max(newest, Math.max(SinceModule.since(field), content));
        }
        return newest;
    }

    private static void checkKotlinProperty(Class<?> owner, Field field) {
        String name = owner.getSimpleName() + "." + field.getName();
        if (name.endsWith("$delegate") && KotlinClass.isKotlin(owner)) {
            throw new IllegalArgumentException(name + " can't be sent: mark the property @delegate:Transient");
        }
        if (SinceModule.since(field) > 1
                && !field.getType().isPrimitive()
                && KotlinClass.of(owner).nonNullFields().contains(field)
                && KotlinClass.defaultSource(owner, field) == null) {
            throw new IllegalArgumentException(
                    "older values lack " + name + ": give it a default value, or make it nullable");
        }
    }

    static void requireOpen(Class<?> type) {
        String name = type.getPackageName();
        if (!type.getModule().isOpen(name, ServiceTypes.class.getModule())
                || !type.getModule().isOpen(name, JsonMapper.class.getModule())) {
            throw new IllegalArgumentException(type.getName() + " is not accessible: add 'opens " + name
                    + ";' to the declaration of " + type.getModule());
        }
    }

    /** Returns the constants of an enum, or the fields of a record. */
    static List<Field> members(Class<?> type) {
        return StoredNames.fields(type);
    }

    /** Returns the member that has a name, as its stored name or in Java; null if there is none. */
    static @Nullable Field member(Class<?> type, String name) {
        return MEMBERS_BY_NAME.get(type).get(name);
    }

    /** Returns the constant that a value names; null if it names none. Jackson ignores white space around the name. */
    static @Nullable Field constant(Class<?> type, JsonNode value) {
        return member(type, value.asText().trim());
    }

    static JavaType typeOf(Field field, JavaType owner) {
        return TYPES.resolveMemberType(field.getGenericType(), owner.getBindings());
    }

    /** Returns an implementation of a sealed interface, with the interface's type arguments. */
    static JavaType subtype(JavaType sealed, Class<?> implementation) {
        return TYPES.constructSpecializedType(sealed, implementation);
    }

    /** Whether a type that can be sent, or a type at any depth in it, has a class that passes a test. */
    static boolean contains(JavaType type, Predicate<Class<?>> test) {
        return contains(type, test, new HashSet<>());
    }

    private static boolean contains(JavaType type, Predicate<Class<?>> test, Set<JavaType> seen) {
        Class<?> raw = type.getRawClass();
        Stream<JavaType> parts;
        if (SealedInterfaces.isSealed(raw)) {
            parts = SealedInterfaces.implementations(raw).stream().map(each -> subtype(type, each));
        } else if (isRecord(raw)) {
            parts = members(raw).stream().map(field -> typeOf(field, type));
        } else {
            parts = Stream.of(type.getKeyType(), type.getContentType()).filter(Objects::nonNull);
        }
        return seen.add(type) && (test.test(raw) || parts.anyMatch(part -> contains(part, test, seen)));
    }

    /** Whether a class has a renamed component, constant or implementation. */
    static boolean hasRenamedPart(Class<?> type) {
        return SealedInterfaces.isSealed(type)
                ? SealedInterfaces.implementations(type).stream().anyMatch(StoredNames::isRenamed)
                : members(type).stream().anyMatch(StoredNames::isRenamed);
    }

    /** Returns the oldest version of the service that can read a valid value. */
    static int versionNeeded(JavaType type, JsonNode value) {
        return versionNeeded(type, value, 1);
    }

    /** Whether a value has a component, constant or subclass that this program lacks. */
    static boolean hasUnknownPart(JavaType type, JsonNode value) {
        return versionNeeded(type, value, Integer.MAX_VALUE) == Integer.MAX_VALUE;
    }

    /** @param ofUnknownPart the version that a part needs which the type lacks */
    private static int versionNeeded(JavaType type, JsonNode value, int ofUnknownPart) {
        if (value.isNull()) {
            return 1;
        }
        Class<?> raw = type.getRawClass();
        int needed = 1;
        if (SealedInterfaces.isSealed(raw)) {
            Class<?> implementation = SealedInterfaces.implementation(raw, value);
            if (implementation != null) {
                needed = Math.max(
                        SealedInterfaces.since(raw, implementation),
                        versionNeeded(subtype(type, implementation), SealedInterfaces.content(value), ofUnknownPart));
            } else {
                needed = ofUnknownPart;
            }
        } else if (raw.isEnum()) {
            Field constant = constant(raw, value);
            needed = constant == null ? ofUnknownPart : SinceModule.since(constant);
        } else if (isRecord(raw)) {
            for (Map.Entry<String, JsonNode> component : value.properties()) {
                Field field = member(raw, component.getKey());
                if (field != null) {
                    needed = Math.max(needed, SinceModule.since(field));
                    needed = Math.max(needed, versionNeeded(typeOf(field, type), component.getValue(), ofUnknownPart));
                } else {
                    needed = Math.max(needed, ofUnknownPart);
                }
            }
        } else if (type.isReferenceType()) {
            needed = versionNeeded(type.getContentType(), value, ofUnknownPart);
        } else if (type.isContainerType()) {
            for (Iterator<String> keys = value.fieldNames(); keys.hasNext(); ) {
                needed = Math.max(
                        needed, versionNeeded(type.getKeyType(), TextNode.valueOf(keys.next()), ofUnknownPart));
            }
            for (JsonNode element : value) {
                needed = Math.max(needed, versionNeeded(type.getContentType(), element, ofUnknownPart));
            }
        }
        return needed;
    }
}
