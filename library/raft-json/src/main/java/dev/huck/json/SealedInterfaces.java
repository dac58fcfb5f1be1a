package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sealed interfaces and Kotlin's sealed classes among a typed service's values. They have the same JSON as in a state: a record is
 * {@code {"@type":"Circle","radius":1}}, and an enum's constant is {@code ["Color","RED"]}.
 */
final class SealedInterfaces {
    static final String TYPE = "@type";

    /** Adds the type ids, and ignores Jackson's annotations. */
    static final AnnotationIntrospector INTROSPECTOR = new TypeIdIntrospector();

    private static final ClassValue<List<Class<?>>> IMPLEMENTATIONS = new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> sealed) {
            List<Class<?>> all = permitted(sealed)
                    .flatMap(each -> isSealed(each) ? get(each).stream() : Stream.<Class<?>>of(each))
                    .distinct()
                    .sorted(Comparator.comparing(each -> StoredNames.of(each)))
                    .toList();
            StoredNames.requireDistinct(sealed, all, Class::getSimpleName);
            Set<String> names = new HashSet<>();
            for (Class<?> each : all) {
                if (!ServiceTypes.isRecord(each) && !each.isEnum()) {
                    ServiceTypes.refuseKotlinClass(each);
                    throw new IllegalArgumentException(sealed.getName() + " can't be sent, because it permits "
                            + each.getSimpleName() + ": permit only records, enums and sealed interfaces");
                }
                if (!names.add(each.getSimpleName())) {
                    throw new IllegalArgumentException("two classes of " + sealed.getName() + " are called "
                            + each.getSimpleName() + ": rename one");
                }
            }
            return all;
        }
    };

    private SealedInterfaces() {}

    static boolean isSealed(Class<?> type) {
        return (type.isInterface() && type.isSealed())
                || (KotlinClass.HAS_REFLECTION
                        && !KotlinClass.of(type).subclasses().isEmpty());
    }

    /** Returns the direct subclasses of a sealed type. The JVM does not know Kotlin's if the bytecode is older than 17. */
    static Stream<Class<?>> permitted(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses())
                : KotlinClass.of(type).subclasses().stream();
    }

    /**
     * Returns the records and enums of a sealed interface, sorted by their stored names.
     *
     * @throws IllegalArgumentException if the interface can't be sent
     */
    static List<Class<?>> implementations(Class<?> sealed) {
        return IMPLEMENTATIONS.get(sealed);
    }

    /** Returns the version that has added an implementation, or an interface that lies between the two. */
    static int since(Class<?> sealed, Class<?> implementation) {
        return permitted(sealed)
                .filter(each -> each.isAssignableFrom(implementation))
                .mapToInt(each -> Math.max(SinceModule.since(each), isSealed(each) ? since(each, implementation) : 1))
                .min()
                .orElse(1);
    }

    /** Returns the implementation that a value's JSON names; null if it names none. */
    static @Nullable Class<?> implementation(Class<?> sealed, JsonNode value) {
        return named(implementations(sealed), (value.isArray() ? value.path(0) : value.path(TYPE)).asText());
    }

    /** Returns the class that has a name, as its stored name or in Java; null if there is none. */
    static @Nullable Class<?> named(List<Class<?>> classes, String name) {
        for (Class<?> each : classes) {
            if (each.getSimpleName().equals(name) || StoredNames.of(each).equals(name)) {
                return each;
            }
        }
        return null;
    }

    /** Returns the JSON of the record or constant itself. */
    static JsonNode content(JsonNode value) {
        return value.isArray() ? value.path(1) : value;
    }

    private static final class TypeIdIntrospector extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable TypeResolverBuilder<?> findTypeResolver(
                MapperConfig<?> config, AnnotatedClass annotated, JavaType type) {
            return isSealed(annotated.getRawType())
                    ? new StdTypeResolverBuilder()
                            .init(JsonTypeInfo.Id.NAME, null)
                            .inclusion(JsonTypeInfo.As.PROPERTY)
                            .typeProperty(TYPE)
                    : null;
        }

        @Override
        public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
            return annotated instanceof AnnotatedClass && isSealed(annotated.getRawType())
                    ? implementations(annotated.getRawType()).stream()
                            .map(type -> new NamedType(type, StoredNames.of(type)))
                            .toList()
                    : null;
        }
    }
}
