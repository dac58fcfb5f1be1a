package dev.huck.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson write the stored name of an object's class as {@code "@type"}, where the declared type is sealed and
 * abstract. A sealed type with Jackson annotations is left to those.
 */
class SealedTypeIntrospector extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    private static final JsonTypeInfo.Value BY_NAME =
            JsonTypeInfo.Value.from(ByName.class.getAnnotation(JsonTypeInfo.class));

    /** Holds the settings, because {@code Value.construct} differs between the Jackson versions that applications use. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "@type")
    private interface ByName {}

    static boolean handles(Class<?> type) {
        return (type.isSealed() || SealedInterfaces.isSealed(type))
                && Modifier.isAbstract(type.getModifiers())
                && ObjectTraits.isTracked(type)
                && !hasJacksonAnnotation(type)
                && Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> Modifier.isStatic(method.getModifiers()))
                        .noneMatch(SealedTypeIntrospector::hasJacksonAnnotation);
    }

    static boolean hasJacksonAnnotation(AnnotatedElement element) {
        return Arrays.stream(element.getAnnotations())
                .anyMatch(annotation -> annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class));
    }

    /** Returns the permitted subclasses, with each sealed abstract one replaced by its own. */
    static Stream<Class<?>> implementations(Class<?> sealed) {
        return SealedInterfaces.permitted(sealed)
                .flatMap(each -> handles(each) ? implementations(each) : Stream.<Class<?>>of(each))
                .distinct();
    }

    static boolean addsTypeIds(ObjectMapper json, JavaType type) {
        return needsTypeIds(
                json.getDeserializationConfig().introspectClassAnnotations(type).getClassInfo());
    }

    /** A type that inherits {@code @JsonTypeInfo} has its own type ids. */
    private static boolean needsTypeIds(Annotated annotated) {
        return annotated instanceof AnnotatedClass
                && handles(annotated.getRawType())
                && !annotated.hasAnnotation(JsonTypeInfo.class);
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
        return needsTypeIds(annotated) ? BY_NAME : super.findPolymorphicTypeInfo(config, annotated);
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
        return needsTypeIds(annotated)
                ? implementations(annotated.getRawType())
                        .map(type -> new NamedType(type, StoredNames.of(type)))
                        .toList()
                : super.findSubtypes(annotated);
    }
}
