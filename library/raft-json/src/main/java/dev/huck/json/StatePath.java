package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A place in a state's classes, such as {@code accounts[*].balance}, and the sum of the hashes of all values in that place.
 * Paths are created when a value is first found there. Their names contain no data.
 */
final class StatePath {
    final String name;
    final int depth;

    /** Without Optional and AtomicReference, which JSON does not show. It is Object if a serializer hides the type. */
    final JavaType type;

    /** The hash of this path's last step, such as the field's name. */
    final long step;

    /** Whether this path is in the repeated part of a recursive type, where it also stands for deeper places. */
    final boolean isRepeated;

    /** The sum of the hashes of the values, each with its keys and positions. */
    long values;

    /** If the values are a set's elements: the sum of the hashes of whole elements, which ties their fields together. */
    long wholeElements;

    /** About the length of the values' JSON, with their names. */
    long bytes;
    /** The number of collections and objects other than records, which an {@link ObjectIndex} lists. */
    long indexedObjects;
    /** Whether the current state has this path. */
    boolean isPresent;

    private final JsonMapper json;
    private final @Nullable StatePath parent;
    private final Map<String, StatePath> children = new LinkedHashMap<>();
    private final Map<Class<?>, StatePath> byClass = new HashMap<>();
    private final boolean isSubclass;

    /** The path that gets the fields of this path's objects: an ancestor of the same type, or this path. */
    private final StatePath folded;

    private @Nullable Map<String, AnnotatedMember> fields;
    private @Nullable StatePath elements;
    private long classHash;

    /** Creates the path of a whole state. */
    StatePath(JsonMapper json, JavaType type) {
        this(json, null, "", type, false);
    }

    private StatePath(JsonMapper json, @Nullable StatePath parent, String step, JavaType declared, boolean isSubclass) {
        this.json = json;
        this.parent = parent;
        this.step = Hashes.of(step);
        this.isSubclass = isSubclass;
        name = parent == null ? step : parent.name.isEmpty() ? step.replaceFirst("^\\.", "") : parent.name + step;
        depth = parent == null ? 0 : parent.depth + 1;
        JavaType shown = declared;
        while (shown.isReferenceType()) {
            shown = shown.getReferencedType();
        }
        type = shown;
        StatePath same = isSubclass || type.isContainerType() ? null : ancestorOfSameType();
        isRepeated = same != null || (parent != null && parent.isRepeated);
        // The outermost object keeps paths of its own, which programs with different fields can compare.
        folded = same != null && same.isRepeated ? same : this;
    }

    private @Nullable StatePath ancestorOfSameType() {
        StatePath each = parent;
        while (each != null && (each.isSubclass || !each.type.equals(type))) {
            each = each.parent;
        }
        return each;
    }

    Collection<StatePath> children() {
        return children.values();
    }

    /** Whether this path stands for a subclass that the declared types do not name. */
    boolean isUndeclaredSubclass() {
        return isSubclass && parent != null && !FieldFingerprint.isDeclared(parent.type, type.getRawClass());
    }

    /** Returns the path of a collection's elements, or of a map's values. */
    StatePath elements() {
        if (elements == null) {
            elements = child("[*]", type.getContentType());
        }
        return elements;
    }

    /** Returns the path of a map's keys, if those are records. */
    StatePath keys() {
        return child("[key]", type.getKeyType());
    }

    StatePath field(String field) {
        StatePath known = children.get(field);
        if (known == null) {
            if (fields == null) {
                fields = ObjectTraits.isFromJdk(type.getRawClass())
                        ? Map.of()
                        : JsonRoundTripCheck.declaredFields(json, type);
            }
            AnnotatedMember member = fields.get(field);
            known = new StatePath(
                    json, this, "." + field, member == null ? TypeFactory.unknownType() : member.getType(), false);
            children.put(field, known);
        }
        return known;
    }

    /**
     * Returns the path that has the fields of an object in this place. Each subclass has its own, because a program may add
     * or remove a field whose name another subclass has too.
     */
    StatePath fieldsOf(Class<?> objectClass, @Nullable Object typeId) {
        if (objectClass == type.getRawClass()) {
            return folded;
        }
        return folded.byClass.computeIfAbsent(objectClass, same -> folded.subclass(objectClass, typeId));
    }

    private StatePath subclass(Class<?> objectClass, @Nullable Object typeId) {
        Class<?> named = ObjectTraits.classOf(objectClass);
        // A restore may choose another class of the JDK, such as for a Map.Entry.
        if (named == type.getRawClass()
                || ObjectTraits.isFromJdk(named)
                || type.isJavaLangObject()
                || !type.isTypeOrSuperTypeOf(named)) {
            return this;
        }
        JavaType specialized = json.getTypeFactory().constructSpecializedType(type, named);
        StatePath subclass = children.computeIfAbsent(
                "(" + (typeId == null ? StoredNames.of(named) : typeId) + ")",
                step -> new StatePath(json, this, step, specialized, true));
        // Without a type id, a snapshot does not name the class behind an abstract type, so a program may rename that
        // class.
        subclass.classHash = typeId == null && type.isAbstract() ? 0 : subclass.step;
        return subclass;
    }

    /** Returns what tells an object's class from the others that its place may hold. */
    long classHash() {
        return classHash;
    }

    private StatePath child(String step, @Nullable JavaType declared) {
        return children.computeIfAbsent(
                step,
                same -> new StatePath(
                        json, this, step, declared == null ? TypeFactory.unknownType() : declared, false));
    }
}
