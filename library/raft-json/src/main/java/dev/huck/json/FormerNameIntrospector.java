package dev.huck.json;

import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.PropertyNamingStrategy;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson write the {@linkplain StoredNames stored names} of fields and constants, and also read their names in
 * Java. A name from one of Jackson's annotations stays, because it never depended on the name in Java.
 */
final class FormerNameIntrospector extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1;

    FormerNameIntrospector(AnnotationIntrospector others) {
        super(others, NopAnnotationIntrospector.instance);
    }

    /** Tables and indexes are no part of a state's JSON. */
    @Override
    public boolean hasIgnoreMarker(AnnotatedMember member) {
        return (member instanceof AnnotatedField && TableFields.isTableOrIndex(member.getRawType()))
                || super.hasIgnoreMarker(member);
    }

    /** Renames by a strategy, because Jackson would move a property that has an explicit name. */
    @Override
    public @Nullable Object findNamingStrategy(AnnotatedClass type) {
        Object declared = super.findNamingStrategy(type);
        Map<String, String> storedNames = new HashMap<>();
        for (Field field : StoredNames.fields(type.getRawType())) {
            if (StoredNames.isRenamed(field)) {
                storedNames.put(field.getName(), StoredNames.of(field));
            }
        }
        if (storedNames.isEmpty()) {
            return declared;
        }
        Object next = declared instanceof Class<?> strategy ? ClassUtil.createInstance(strategy, true) : declared;
        return new StoredNaming(
                storedNames, next instanceof PropertyNamingStrategy strategy ? strategy : new PropertyNamingStrategy());
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(Annotated member) {
        List<PropertyName> declared = super.findPropertyAliases(member);
        Field field = member instanceof AnnotatedParameter parameter
                ? component(parameter)
                : member instanceof AnnotatedField annotated ? annotated.getAnnotated() : null;
        if (field == null || !StoredNames.isRenamed(field)) {
            return declared;
        }
        List<PropertyName> aliases = new ArrayList<>(Objects.requireNonNullElse(declared, List.of()));
        aliases.add(PropertyName.construct(field.getName()));
        return aliases;
    }

    /** Returns the field that a parameter of a canonical or primary constructor fills; null for other parameters. */
    private static @Nullable Field component(AnnotatedParameter parameter) {
        KotlinConstructor primary =
                KotlinClass.of(parameter.getDeclaringClass()).constructor();
        if (primary != null && primary.declared().equals(parameter.getMember())) {
            return primary.fields().get(parameter.getIndex());
        }
        RecordComponent[] components = parameter.getDeclaringClass().getRecordComponents();
        if (components == null || components.length != parameter.getOwner().getParameterCount()) {
            return null;
        }
        String name = components[parameter.getIndex()].getName();
        return StoredNames.fields(parameter.getDeclaringClass()).stream()
                .filter(field -> field.getName().equals(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[] names) {
        String[] found = super.findEnumValues(config, type, constants, names);
        if (constants.length > 0
                && StoredNames.fields(constants[0].getDeclaringClass()).stream().anyMatch(StoredNames::isRenamed)) {
            for (int i = 0; i < constants.length; i++) {
                if (found[i] == null && isRenamed(constants[i])) {
                    found[i] = StoredNames.of(constants[i]);
                }
            }
        }
        return found;
    }

    @Override
    public void findEnumAliases(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[][] aliases) {
        super.findEnumAliases(config, type, constants, aliases);
        for (int i = 0; i < constants.length; i++) {
            if (isRenamed(constants[i])) {
                String[] all = aliases[i] == null ? new String[1] : Arrays.copyOf(aliases[i], aliases[i].length + 1);
                all[all.length - 1] = constants[i].name();
                aliases[i] = all;
            }
        }
    }

    private static boolean isRenamed(Enum<?> constant) {
        return !StoredNames.of(constant).equals(constant.name());
    }

    /** Passes the stored names to the class's own strategy. */
    private static final class StoredNaming extends PropertyNamingStrategy {
        private static final long serialVersionUID = 1;

        private final transient Map<String, String> storedNames;
        private final PropertyNamingStrategy next;

        StoredNaming(Map<String, String> storedNames, PropertyNamingStrategy next) {
            this.storedNames = storedNames;
            this.next = next;
        }

        @Override
        public String nameForField(MapperConfig<?> config, AnnotatedField field, String name) {
            return next.nameForField(config, field, storedNames.getOrDefault(name, name));
        }

        @Override
        public String nameForGetterMethod(MapperConfig<?> config, AnnotatedMethod getter, String name) {
            return next.nameForGetterMethod(config, getter, storedNames.getOrDefault(name, name));
        }

        @Override
        public String nameForSetterMethod(MapperConfig<?> config, AnnotatedMethod setter, String name) {
            return next.nameForSetterMethod(config, setter, storedNames.getOrDefault(name, name));
        }

        @Override
        public String nameForConstructorParameter(MapperConfig<?> config, AnnotatedParameter parameter, String name) {
            return next.nameForConstructorParameter(config, parameter, storedNames.getOrDefault(name, name));
        }
    }
}
