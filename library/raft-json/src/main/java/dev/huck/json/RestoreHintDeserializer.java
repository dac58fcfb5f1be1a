package dev.huck.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads an object as its {@link RestoreHint} says. In a trial, it first derives that hint from the original object. */
final class RestoreHintDeserializer extends DelegatingDeserializer {
    private static final long serialVersionUID = 1;

    private final JavaType type;
    private final transient @Nullable BeanProperty property;

    RestoreHintDeserializer(JsonDeserializer<?> reader, JavaType type, @Nullable BeanProperty property) {
        super(reader);
        this.type = type;
        this.property = property;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
        return new RestoreHintDeserializer(reader, type, property);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty owner)
            throws JsonMappingException {
        return new RestoreHintDeserializer(
                context.handleSecondaryContextualization(_delegatee, owner, type), type, owner);
    }

    @Override
    public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
        return reader().unwrappingDeserializer(names);
    }

    @SuppressWarnings("unchecked") // it is only passed collections of its own category
    private JsonDeserializer<Object> reader() {
        return (JsonDeserializer<Object>) _delegatee;
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        return read(in, context, null);
    }

    @Override
    public @Nullable Object deserializeWithType(JsonParser in, DeserializationContext context, TypeDeserializer types)
            throws IOException {
        return read(in, context, types);
    }

    private @Nullable Object read(JsonParser in, DeserializationContext context, @Nullable TypeDeserializer types)
            throws IOException {
        // After a type id, Jackson continues in the middle of an object whose start was already handled here.
        boolean atStart = in.currentToken().isStructStart() || in.currentToken().isScalarValue();
        if (!atStart || !(context.getAttribute(RestoreContext.class) instanceof RestoreContext restore)) {
            return types == null ? reader().deserialize(in, context) : reader().deserializeWithType(in, context, types);
        }
        String pointer = restore.needsPointers() ? ObjectIndex.pointer(in) : "";
        Object value = restore.alias(pointer);
        if (value != null) {
            in.skipChildren();
            return value;
        }
        if (types != null) {
            value = reader().deserializeWithType(in, context, types);
        } else if (type.isCollectionLikeType() || type.isMapLikeType()) {
            value = readCollection(in, context, restore, pointer);
        } else {
            value = readHintedObject(in, context, restore, pointer);
        }
        if (value != null) {
            restore.remember(pointer, value);
        }
        return value;
    }

    private @Nullable Object readHintedObject(
            JsonParser in, DeserializationContext context, RestoreContext restore, String pointer) throws IOException {
        Object original = restore.original(pointer);
        if (original != null && needsClassHint(original)) {
            Class<?> actual = ObjectTraits.classOf(original.getClass());
            if (isSubclass(actual)) {
                restore.hints.put(pointer, RestoreHint.of(type.getRawClass(), actual));
            }
        }
        String name = restore.hint(pointer).subclass();
        if (name == null || name.equals(type.getRawClass().getName())) {
            return reader().deserialize(in, context);
        }
        JavaType subtype = context.constructSpecializedType(type, loadSubclass(in, name));
        JsonDeserializer<?> reader = context.findContextualValueDeserializer(subtype, property);
        return (reader instanceof RestoreHintDeserializer hinted ? hinted.reader() : reader).deserialize(in, context);
    }

    private boolean needsClassHint(Object original) {
        if (type.hasRawClass(Number.class)) {
            // Jackson reads these two classes back by itself.
            return !(original instanceof Integer || original instanceof Double);
        }
        // A class with a creator chooses its subclasses itself.
        return _delegatee instanceof BeanDeserializer bean
                && (bean.getValueInstantiator().canCreateUsingDefault()
                        || (original.getClass() != type.getRawClass()
                                && KotlinClassModule.FOR_STATE.constructorOf(type.getRawClass()) != null));
    }

    private boolean isSubclass(Class<?> other) {
        return other != type.getRawClass() && type.isTypeOrSuperTypeOf(other);
    }

    /** Loads a class without initialising it, so that a snapshot can only run the code of a declared type's subclass. */
    private Class<?> loadSubclass(JsonParser in, String name) throws JsonMappingException {
        for (Class<?> renamed :
                RenamedSubclassHandler.renamedSubclasses(type.getRawClass()).toList()) {
            if (StoredNames.binaryName(renamed).equals(name)) {
                return renamed;
            }
        }
        ClassLoader[] loaders = {
            type.getRawClass().getClassLoader(), Thread.currentThread().getContextClassLoader()
        };
        ClassNotFoundException missing = null;
        for (ClassLoader loader : loaders) {
            try {
                Class<?> found = Class.forName(name, false, loader);
                if (isSubclass(found)) {
                    return found;
                }
            } catch (ClassNotFoundException e) {
                missing = e;
            }
        }
        throw JsonMappingException.from(
                in,
                "this program has no subclass " + name + " of "
                        + type.getRawClass().getName(),
                missing);
    }

    private @Nullable Object readCollection(
            JsonParser in, DeserializationContext context, RestoreContext restore, String pointer) throws IOException {
        Object initial = restore.initialCollections.at(ObjectIndex.enclosing(in), property);
        Object constructed = constructedCollection(in);
        Object original = restore.original(pointer);
        if (original != null && ObjectTraits.isCollection(original)) {
            RestoreHint exact = restore.isWhole ? deriveExactHint(original, initial) : null;
            RestoreHint needed = exact != null ? exact : deriveHint(CollectionKind.of(original), initial, constructed);
            if (needed != null) {
                restore.hints.put(pointer, needed);
            }
        }
        RestoreHint hint = restore.hint(pointer);
        if (hint.buckets() != null && acceptsHashCollection()) {
            return HashOrder.copy(readContent(in, context), hint.buckets());
        }
        if (hint.limit() != null && accepts(hint.limit())) {
            return hint.limit().copy(readContent(in, context));
        }
        if (initial == null && restore.isSharedWithDroppedField(pointer) && !isKindKnown(hint, constructed)) {
            throw JsonMappingException.from(
                    in,
                    "its collection was shared with a dropped field, which decided the collection's order (declare its"
                            + " class, such as TreeMap, or let a write copy it before you drop that field)");
        }
        Object target = null;
        if (hint.equals(RestoreHint.FROM_CONSTRUCTOR)) {
            target = constructed;
        } else if (hint.collection() != null) {
            target = new CollectionKind(hint.collection(), hint.comparator()).create(type);
        } else if (initial != null && !restore.isTrial()) {
            return restore.initialCollections.refill(initial, readContent(in, context));
        } else if (initial != null) {
            // A trial must not change the running state, so it fills a new collection.
            target = CollectionKind.of(initial).create(type, CollectionKind.comparatorOf(initial));
        }
        // If the declared class is of the right kind, it is preferred, because the field may accept no other class.
        if (target == null || CollectionKind.of(target).equals(CollectionKind.ofClass(type.getRawClass()))) {
            return reader().deserialize(in, context);
        }
        Object content = readContent(in, context);
        return CollectionKind.refill(target, content) ? target : content;
    }

    /** A collection that a field's initializer has created is refilled, and so keeps its limit without a hint. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable RestoreHint deriveExactHint(Object original, @Nullable Object initial) {
        Integer buckets = HashOrder.bucketsOf(original);
        if (buckets != null) {
            return RestoreHint.ofBuckets(buckets);
        }
        CollectionLimit limit = original == initial ? null : CollectionLimit.of(original);
        return limit != null && accepts(limit) ? RestoreHint.of(limit) : null;
    }

    private boolean accepts(CollectionLimit limit) {
        JavaType declared = declaredType();
        return limit.fits((declared == null ? type : declared).getRawClass());
    }

    /** A later program may declare a sorted or a linked class. Jackson's own type is linked even if the declared one is not. */
    private boolean acceptsHashCollection() {
        JavaType declared = declaredType();
        Class<?> hashed = type.isMapLikeType() ? HashMap.class : HashSet.class;
        return declared == null ? !CollectionKind.isSorted(type.getRawClass()) : declared.isTypeOrSuperTypeOf(hashed);
    }

    /** Jackson has already replaced an interface in this reader's type by a class, so only the field tells. */
    private @Nullable JavaType declaredType() {
        JavaType declared = property == null || property.getMember() == null
                ? null
                : property.getMember().getType();
        while (declared != null && !type.getContentType().equals(declared.getContentType())) {
            declared = declared.getContentType();
        }
        return declared;
    }

    /** Without a hint, the kind was that of the collection's first place, which may have had another declared type. */
    private boolean isKindKnown(RestoreHint hint, @Nullable Object constructed) {
        if (hint.equals(RestoreHint.FROM_CONSTRUCTOR)) {
            return constructed != null;
        }
        if (hint.collection() != null || hint.buckets() != null || CollectionKind.isSorted(type.getRawClass())) {
            return true;
        }
        JavaType declared = declaredType();
        return declared != null && (!declared.isAbstract() || declared.isTypeOrSubTypeOf(List.class));
    }

    /** Returns null if no hint is needed, or if no hint helps, which the comparison after the trial reports. */
    private @Nullable RestoreHint deriveHint(
            CollectionKind kind, @Nullable Object initial, @Nullable Object constructed) {
        if (kind.equals(initial == null ? CollectionKind.ofClass(type.getRawClass()) : CollectionKind.of(initial))) {
            return null;
        }
        if (kind.create(type) != null) {
            return RestoreHint.of(kind);
        }
        return constructed != null && kind.equals(CollectionKind.of(constructed)) ? RestoreHint.FROM_CONSTRUCTOR : null;
    }

    /** Returns what the constructor of a nested object has put into the field that is being read. */
    private @Nullable Object constructedCollection(JsonParser in) {
        Object owner = ObjectIndex.enclosing(in).getCurrentValue();
        Object value = property != null
                        && property.getMember() instanceof AnnotatedField field
                        && field.getDeclaringClass().isInstance(owner)
                ? field.getValue(owner)
                : null;
        return ObjectTraits.isCollection(value) ? value : null;
    }

    /** Reads the elements in their written order, without comparing them: they need not be {@code Comparable}. */
    private Object readContent(JsonParser in, DeserializationContext context) throws IOException {
        return CollectionKind.isSorted(type.getRawClass())
                ? reader().deserialize(in, context, type.isMapLikeType() ? new LinkedHashMap<>() : new ArrayList<>())
                : reader().deserialize(in, context);
    }
}
