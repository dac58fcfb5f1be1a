package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the stored names of all fields that a type reaches. Two programs with the same fingerprint save the same fields,
 * however their classes are called.
 */
final class FieldFingerprint {
    private final JsonMapper json;
    private final AddedFields added;
    private final Map<JavaType, Integer> numbers = new HashMap<>();
    private long hash;

    private FieldFingerprint(JsonMapper json, AddedFields added) {
        this.json = json;
        this.added = added;
    }

    /** Leaves out the fields and subclasses whose version is pending. */
    static long of(JsonMapper json, JavaType type, AddedFields added) {
        FieldFingerprint fingerprint = new FieldFingerprint(json, added);
        fingerprint.add(type);
        return fingerprint.hash;
    }

    /** Whether the fingerprint of a type covers a subclass. */
    static boolean isDeclared(JavaType type, Class<?> subclass) {
        return SealedTypeIntrospector.handles(type.getRawClass())
                && SealedTypeIntrospector.implementations(type.getRawClass()).anyMatch(subclass::equals);
    }

    private void add(@Nullable JavaType type) {
        if (type == null || type.isEnumType()) {
            return;
        }
        if (type.getContentType() != null) {
            add(type.getKeyType());
            add(type.getContentType());
        } else if (!ObjectTraits.isFromJdk(type.getRawClass())) {
            Integer number = numbers.putIfAbsent(type, numbers.size());
            if (number == null) {
                addClass(type);
            }
            hash = Hashes.of(hash, number == null ? -1 : number);
        }
    }

    private void addClass(JavaType type) {
        if (SealedTypeIntrospector.handles(type.getRawClass())) {
            SealedTypeIntrospector.implementations(type.getRawClass())
                    .filter(each -> !added.isPending(each))
                    .sorted(Comparator.comparing(StoredNames::of))
                    .forEach(each -> add(json.getTypeFactory().constructSpecializedType(type, each)));
            return;
        }
        addIgnored(json.getSerializationConfig()
                .introspectClassAnnotations(type)
                .getClassInfo()
                .getAnnotation(JsonIgnoreProperties.class));
        for (Map.Entry<String, AnnotatedMember> field :
                new TreeMap<>(JsonRoundTripCheck.declaredFields(json, type)).entrySet()) {
            if (!added.isPending(field.getValue().getAnnotated())) {
                hash = Hashes.of(hash, Hashes.of(field.getKey()));
                addIgnored(field.getValue().getAnnotation(JsonIgnoreProperties.class));
                add(field.getValue().getType());
            }
        }
    }

    /** A field that is named there is not saved, although its class may still have it. */
    private void addIgnored(@Nullable JsonIgnoreProperties ignored) {
        if (ignored != null) {
            hash = Hashes.of(hash, Hashes.of("without " + String.join(",", ignored.value())));
        }
    }
}
