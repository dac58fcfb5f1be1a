package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.CollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.deser.std.StringCollectionDeserializer;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a state written as JSON can be read back. This class checks the declared types, before the first
 * command; {@link JsonTrialRestore} checks the content.
 */
final class JsonRoundTripCheck {
    private final JsonMapper json;
    private final DefaultDeserializationContext context;
    private final Set<JavaType> seen = new HashSet<>();

    private JsonRoundTripCheck(JsonMapper json) {
        this.json = json;
        DeserializationConfig config = json.getDeserializationConfig();
        this.context = ((DefaultDeserializationContext) json.getDeserializationContext()).createDummyInstance(config);
    }

    /** Returns the serialized fields of a class, by name. */
    static Map<String, AnnotatedMember> fields(JsonMapper json, JavaType type) {
        Map<String, AnnotatedMember> fields = declaredFields(json, type);
        fields.values().forEach(field -> field.fixAccess(true));
        return fields;
    }

    /** Like {@link #fields}, but the fields may be inaccessible. */
    static Map<String, AnnotatedMember> declaredFields(JsonMapper json, JavaType type) {
        Map<String, AnnotatedMember> fields = new LinkedHashMap<>();
        for (BeanPropertyDefinition property :
                json.getSerializationConfig().introspect(type).findProperties()) {
            AnnotatedMember field = property.getField();
            if (field != null) {
                fields.put(property.getName(), field);
            }
        }
        return fields;
    }

    /**
     * Checks the declared types of a state's fields, recursively.
     *
     * @throws JsonMappingException if objects of one of these types could be written but not read back
     */
    static void checkTypes(JsonMapper json, Object state) throws JsonMappingException {
        refuseKotlinObject(state.getClass());
        refuseLostFields(state.getClass());
        JsonRoundTripCheck check = new JsonRoundTripCheck(json);
        JavaType owner = json.constructType(state.getClass());
        for (Map.Entry<String, AnnotatedMember> field : fields(json, owner).entrySet()) {
            String name = name(owner, field.getKey());
            JavaType type = field.getValue().getType();
            Object value = field.getValue().getValue(state);
            // Concurrent collections are rejected rather than replaced, because other threads may rely on them.
            if (value instanceof ConcurrentMap || value instanceof ConcurrentHashMap.KeySetView) {
                checkOrder(value.getClass(), name);
            }
            if (value != null && CollectionKind.isLifoView(value)) {
                throw notReadable(name, CollectionKind.NO_LIFO_VIEW);
            }
            check.checkExact(field.getValue(), name);
            // In the state's own fields, HashMap and HashSet are replaced by their linked subclasses.
            if (type.getRawClass() == HashMap.class || type.getRawClass() == HashSet.class) {
                check.check(type.getContentType(), name);
            } else {
                check.check(type, name);
            }
        }
    }

    /** The properties of a Kotlin object are static, so no snapshot would contain them. */
    private static void refuseKotlinObject(Class<?> type) throws JsonMappingException {
        if (KotlinClass.instanceField(type) != null && StoredNames.fields(type).isEmpty()) {
            throw new JsonMappingException(
                    null,
                    type.getSimpleName() + " is a Kotlin object, whose properties can't be saved: make it a class");
        }
    }

    /** Jackson saves only the elements of a collection, and only one of two fields with the same name. */
    private static void refuseLostFields(Class<?> type) throws JsonMappingException {
        boolean isCollection = (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type))
                && ObjectTraits.extendsJdkCollection(type)
                && !SealedTypeIntrospector.hasJacksonAnnotation(type);
        Set<String> names = new HashSet<>();
        for (Field field : TableFields.instanceFields(type)
                .filter(field -> !Modifier.isTransient(field.getModifiers()) && !field.isSynthetic())
                .toList()) {
            String name = field.getDeclaringClass().getSimpleName() + "." + field.getName();
            if (isCollection) {
                throw new JsonMappingException(
                        null,
                        "the field " + name + " would be lost, because only the elements of a"
                                + " collection are saved: make the collection a field of the class, or make this field transient");
            } else if (!names.add(field.getName())) {
                throw new JsonMappingException(
                        null,
                        "the field " + name
                                + " would be lost, because a subclass has a field of the same name: rename it");
            }
        }
    }

    private static String name(JavaType owner, String field) {
        return owner.getRawClass().getSimpleName() + "." + field;
    }

    private static void checkOrder(Class<?> type, String field) throws JsonMappingException {
        if (DeterministicIterationOrder.isHashed(type)) {
            String kind = Map.class.isAssignableFrom(type) ? "Map" : "Set";
            throw new JsonMappingException(
                    null,
                    "the field " + field + " could have another order on each node: declare LinkedHash" + kind
                            + " or Tree" + kind + " instead of " + type.getSimpleName());
        }
    }

    private void checkFields(JavaType owner) throws JsonMappingException {
        for (Map.Entry<String, AnnotatedMember> field : fields(json, owner).entrySet()) {
            checkExact(field.getValue(), name(owner, field.getKey()));
            check(field.getValue().getType(), name(owner, field.getKey()));
        }
    }

    /** Refuses the types that Jackson writes without complaint, but reads in part or not at all. */
    private void checkExact(AnnotatedMember field, String name) throws JsonMappingException {
        if (field.hasAnnotation(JsonDeserialize.class) || field.hasAnnotation(JsonTypeInfo.class)) {
            return;
        }
        Set<JavaType> levels = new HashSet<>();
        for (JavaType type = field.getType(); type != null && levels.add(type); type = type.getContentType()) {
            String problem = problemOf(type, findReader(type, name));
            if (problem != null) {
                throw notReadable(name, problem);
            }
        }
    }

    private static @Nullable String problemOf(JavaType type, JsonDeserializer<?> wrapped) {
        JsonDeserializer<?> reader = unwrap(wrapped);
        Class<?> raw = type.getRawClass();
        if (type.getKeyType() != null && type.getKeyType().isJavaLangObject()) {
            return "its keys would become texts: declare their class, not Object";
        } else if (raw.getName().equals("javax.xml.datatype.XMLGregorianCalendar")) {
            return StateErrors.unsupported(raw);
        } else if (reader instanceof BeanDeserializerBase bean
                && bean.getValueInstantiator().canCreateUsingDefault()) {
            return hidesItsData(raw) ? StateErrors.unsupported(raw) : null;
        }
        boolean needsConstructor = reader instanceof MapDeserializer
                || reader instanceof StringCollectionDeserializer
                || (reader instanceof CollectionDeserializer && raw != ArrayBlockingQueue.class);
        return needsConstructor
                        && !((ValueInstantiator.Gettable) reader)
                                .getValueInstantiator()
                                .canInstantiate()
                ? raw.getSimpleName() + " has no constructor without parameters: declare a List, a Set, a Map,"
                        + " or a class of collection that has one"
                : null;
    }

    /** A class with its own form for Java serialization keeps data in its transient fields, as Guava's multimaps do. */
    private static boolean hidesItsData(Class<?> type) {
        if (ObjectTraits.isFromJdk(type)) {
            return Arrays.stream(type.getFields()).allMatch(field -> Modifier.isStatic(field.getModifiers()));
        }
        return Serializable.class.isAssignableFrom(type)
                && Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(method -> method.getName().equals("writeObject"))
                && TableFields.instanceFields(type).anyMatch(field -> Modifier.isTransient(field.getModifiers()));
    }

    private void check(JavaType type, String field) throws JsonMappingException {
        checkOrder(type.getRawClass(), field);
        if (!seen.add(type)) {
            return;
        }
        if (!type.isInterface() && !type.isArrayType()) {
            refuseLostFields(type.getRawClass());
        }
        if (type.isJavaLangObject()) {
            throw notReadable(field, "declare the class of what it contains, not Object; " + StateErrors.IF_NOT_DATA);
        }
        if (type.getRawClass().getName().equals("kotlin.Lazy")) {
            throw notReadable(field, "mark the lazy property @delegate:Transient, or give it a getter instead");
        }
        if (SealedTypeIntrospector.addsTypeIds(json, type)) {
            checkImplementations(type, field);
            return;
        }
        if (type.isTypeOrSubTypeOf(RestoreListener.class)) {
            throw notReadable(
                    field,
                    "only the state's own class can be a RestoreListener: let that class rebuild the"
                            + " transient fields of " + type.getRawClass().getSimpleName());
        }
        JsonDeserializer<?> reader = findReader(type, field);
        if (reader instanceof AbstractDeserializer) {
            throw notReadable(
                    field,
                    type.getRawClass().getSimpleName() + " is abstract: declare a class, or seal it; "
                            + StateErrors.IF_NOT_DATA);
        }
        if (type.getContentType() != null) {
            check(type.getContentType(), field);
        } else if (reader instanceof BeanDeserializerBase bean) {
            String problem = KotlinClass.of(type.getRawClass()).problem();
            // Jackson would create a copy of an object, which is not equal to that object.
            if (problem != null
                    && (!bean.getValueInstantiator().canInstantiate()
                            || (KotlinClass.instanceField(type.getRawClass()) != null
                                    && StoredNames.fields(type.getRawClass()).isEmpty()))) {
                throw notReadable(field, type.getRawClass().getSimpleName() + " can't be created, because " + problem);
            }
            if (!bean.getValueInstantiator().canInstantiate()) {
                throw notReadable(
                        field,
                        type.getRawClass().getSimpleName()
                                + " needs a constructor without parameters, which may be private, or make it a record; "
                                + StateErrors.IF_NOT_DATA);
            }
            checkFields(type);
        }
    }

    private JsonDeserializer<?> findReader(JavaType type, String field) throws JsonMappingException {
        try {
            return unwrap(context.findRootValueDeserializer(type));
        } catch (InvalidDefinitionException e) {
            // The JDK's classes are closed to reflection. The class may be that of an element or of a nested field.
            if (e.getType() != null
                    && ObjectTraits.isFromJdk(e.getType().getRawClass())
                    && !e.getType().isContainerType()) {
                throw notReadable(field, StateErrors.unsupported(e.getType().getRawClass()));
            }
            throw e;
        }
    }

    private void checkImplementations(JavaType sealed, String field) throws JsonMappingException {
        Set<String> names = new HashSet<>();
        List<Class<?>> all =
                SealedTypeIntrospector.implementations(sealed.getRawClass()).toList();
        StoredNames.requireDistinct(sealed.getRawClass(), all, Class::getSimpleName);
        for (Class<?> each : all) {
            if (!names.add(each.getSimpleName())) {
                throw notReadable(field, "two of its classes are called " + each.getSimpleName() + ": rename one");
            }
            check(json.getTypeFactory().constructSpecializedType(sealed, each), field);
        }
    }

    /** Returns Jackson's own deserializer. */
    static JsonDeserializer<?> unwrap(JsonDeserializer<?> reader) {
        return reader instanceof DelegatingDeserializer wrapper ? wrapper.getDelegatee() : reader;
    }

    static JsonMappingException notReadable(String field, String why) {
        return new JsonMappingException(null, "the field " + field + " could be saved, but not read again: " + why);
    }
}
