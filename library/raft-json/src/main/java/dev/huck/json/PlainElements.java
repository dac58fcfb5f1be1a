package dev.huck.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.databind.JavaType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the collections whose mutable elements need no {@link RestoreHint}: each object in them has its declared class, and is held in
 * one place. That costs a small part of a trial restore, which finds the same.
 */
final class PlainElements {
    private static final int MAX_DEPTH = 32;
    private static final Set<Class<?>> COLLECTIONS =
            Set.of(ArrayList.class, ArrayDeque.class, LinkedHashSet.class, LinkedHashMap.class, TreeMap.class);

    /** The annotations that leave each field a value of its declared type. */
    private static final Set<String> HARMLESS = Set.of(
            "JsonProperty",
            "JsonAlias",
            "JsonIgnore",
            "JsonIgnoreProperties",
            "JsonInclude",
            "JsonFormat",
            "JsonPropertyOrder");

    /** What must be checked in the values of one declared type. */
    private static final class Shape {
        final JavaType type;
        final boolean isImmutable;
        final List<Field> fields = new ArrayList<>();
        /** The shapes of the fields, or that of a collection's elements. */
        final List<Shape> parts = new ArrayList<>();

        boolean isSupported;

        Shape(JavaType type) {
            this.type = type;
            isImmutable = LargeCollections.isImmutable(type);
        }
    }

    private final Map<JavaType, Shape> shapes = new HashMap<>();
    private Set<Object> accepted = Set.of();
    private boolean hasNestedCollections;

    /** Returns whether a collection has only plain elements, and then remembers their objects. */
    boolean accept(Object collection, JavaType type) {
        Shape shape = shapeOf(type);
        if (!shape.isSupported || shape.parts.isEmpty()) {
            return false;
        }
        Collection<?> values = valuesOf(collection);
        Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>(values.size()));
        if (!arePlain(values, shape.parts.get(0), found, 0)) {
            return false;
        }
        if (accepted.isEmpty()) {
            accepted = found;
        } else {
            accepted.addAll(found);
        }
        return true;
    }

    /** Whether one of the state's other objects is among the accepted ones, or may be a view of one. */
    boolean areSharedWith(Collection<Object> others) {
        return !accepted.isEmpty()
                && others.stream()
                        .anyMatch(other -> accepted.contains(other)
                                || (hasNestedCollections
                                        && (CollectionViewDetector.hasViewClass(other)
                                                || (ObjectTraits.isCollection(other)
                                                        && other.getClass()
                                                                .getName()
                                                                .contains("Sub")))));
    }

    static Collection<?> valuesOf(Object collection) {
        return collection instanceof Map<?, ?> map ? map.values() : (Collection<?>) collection;
    }

    private Shape shapeOf(JavaType type) {
        Shape known = shapes.get(type);
        if (known != null) {
            return known;
        }
        Shape shape = new Shape(type);
        shapes.put(type, shape);
        Class<?> raw = type.getRawClass();
        if (type.isMapLikeType() || type.isCollectionLikeType()) {
            // Only the whole set shows whether a write has made two of its elements equal.
            JavaType key = type.isTypeOrSubTypeOf(Set.class) ? type.getContentType() : type.getKeyType();
            shape.parts.add(shapeOf(type.getContentType()));
            shape.isSupported = key == null || LargeCollections.isImmutable(key);
        } else if (ObjectTraits.isFromJdk(raw) || raw.isArray()) {
            shape.isSupported = raw == Date.class || raw == byte[].class;
        } else if (!shape.isImmutable && !type.isAbstract() && !type.hasGenericTypes() && isSavedByItsFields(raw)) {
            shape.isSupported = true;
            for (Field field : StoredNames.fields(raw)) {
                Shape part = shapeOf(ServiceTypes.typeOf(field, type));
                if (!part.isImmutable) {
                    shape.isSupported &= ObjectGraph.makeAccessible(field);
                    shape.fields.add(field);
                    shape.parts.add(part);
                }
            }
        }
        return shape;
    }

    private static boolean isSavedByItsFields(Class<?> type) {
        for (Class<?> each = type; each != Object.class && each != Record.class; each = each.getSuperclass()) {
            if (ObjectTraits.isFromJdk(each)
                    || !isHarmless(each)
                    || !Arrays.stream(each.getInterfaces()).allMatch(PlainElements::isHarmless)
                    || !Arrays.stream(each.getDeclaredFields()).allMatch(PlainElements::isHarmless)
                    || !Arrays.stream(each.getDeclaredMethods()).allMatch(PlainElements::isHarmless)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isHarmless(AnnotatedElement element) {
        return Arrays.stream(element.getAnnotations())
                .allMatch(annotation -> !annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class)
                        || HARMLESS.contains(annotation.annotationType().getSimpleName()));
    }

    private boolean arePlain(Collection<?> values, Shape shape, Set<Object> found, int depth) {
        for (Object value : shape.isImmutable ? List.of() : values) {
            if (!isPlain(value, shape, found, depth)) {
                return false;
            }
        }
        return true;
    }

    private boolean isPlain(@Nullable Object value, Shape shape, Set<Object> found, int depth) {
        if (value == null) {
            return true;
        } else if (!shape.isSupported
                || depth > MAX_DEPTH
                || (ObjectTraits.hasIdentity(value) && (!found.add(value) || accepted.contains(value)))) {
            return false;
        } else if (ObjectTraits.isCollection(value)) {
            hasNestedCollections = true;
            return COLLECTIONS.contains(value.getClass())
                    && shape.type.isContainerType()
                    && CollectionKind.of(value).equals(CollectionKind.ofClass(shape.type.getRawClass()))
                    && arePlain(valuesOf(value), shape.parts.get(0), found, depth + 1);
        } else if (!shape.type.hasRawClass(value.getClass())) {
            return false;
        }
        for (int i = 0; i < shape.fields.size(); i++) {
            if (!isPlain(ObjectGraph.read(shape.fields.get(i), value), shape.parts.get(i), found, depth + 1)) {
                return false;
            }
        }
        return true;
    }
}
