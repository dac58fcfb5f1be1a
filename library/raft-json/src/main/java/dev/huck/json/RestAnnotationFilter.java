package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Hides the annotations from Jackson that leave out or shorten a value. They are meant for an application's REST interface. */
final class RestAnnotationFilter extends SealedTypeIntrospector {
    private static final long serialVersionUID = 1;

    private static final Set<Class<?>> LOSSY = Set.of(
            JsonIgnore.class, JsonIgnoreType.class, JsonInclude.class, JsonIncludeProperties.class, JsonFilter.class);

    /** Whether a class, or one of its fields or methods, has an annotation that this filter hides. */
    static boolean affects(Class<?> type) {
        JsonIgnoreProperties ignored = type.getAnnotation(JsonIgnoreProperties.class);
        return (ignored != null && Arrays.stream(ignored.value()).anyMatch(fieldNames(type)::contains))
                || Arrays.stream(type.getAnnotations()).anyMatch(RestAnnotationFilter::isLossy)
                || Stream.<AnnotatedElement>concat(StoredNames.fields(type).stream(), Arrays.stream(type.getMethods()))
                        .flatMap(member -> Arrays.stream(member.getAnnotations()))
                        .anyMatch(annotation -> isLossy(annotation)
                                || annotation instanceof JsonIgnoreProperties
                                || limitsAccess(annotation)
                                || annotation.annotationType().getName().equals("java.beans.Transient"));
    }

    private static boolean isLossy(@Nullable Annotation annotation) {
        return annotation != null
                && (LOSSY.contains(annotation.annotationType())
                        || (annotation instanceof JsonFormat format
                                && (!format.pattern().isEmpty()
                                        || !format.timezone().equals(JsonFormat.DEFAULT_TIMEZONE))));
    }

    private static boolean limitsAccess(@Nullable Annotation annotation) {
        return annotation instanceof JsonProperty property && property.access() != JsonProperty.Access.AUTO;
    }

    private static Set<String> fieldNames(Class<?> type) {
        return StoredNames.fields(type).stream().map(Field::getName).collect(Collectors.toSet());
    }

    /** A getter that exists only for REST replies has no field, so a snapshot must not include it. */
    @Override
    protected <A extends Annotation> @Nullable A _findAnnotation(Annotated annotated, Class<A> type) {
        A found = super._findAnnotation(annotated, type);
        return isLossy(found) || (annotated instanceof AnnotatedMethod && limitsAccess(found)) ? null : found;
    }

    @Override
    public boolean hasIgnoreMarker(AnnotatedMember member) {
        return false;
    }

    @Override
    public JsonProperty.@Nullable Access findPropertyAccess(Annotated annotated) {
        return null;
    }

    /** The names of removed fields stay ignored. */
    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
        if (!(annotated instanceof AnnotatedClass)) {
            return JsonIgnoreProperties.Value.empty();
        }
        JsonIgnoreProperties.Value declared = super.findPropertyIgnoralByName(config, annotated);
        if (declared.getIgnored().isEmpty()) {
            return declared;
        }
        Set<String> fields = fieldNames(annotated.getRawType());
        return declared.withIgnored(declared.getIgnored().stream()
                .filter(name -> !fields.contains(name))
                .collect(Collectors.toSet()));
    }
}
