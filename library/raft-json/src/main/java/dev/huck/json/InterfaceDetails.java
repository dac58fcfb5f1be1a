package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the HTTP API must know about a typed service, beyond its {@link ServiceSchema}. That schema can't hold these details, because
 * clusters store it, and nodes compare its text.
 *
 * @param name the interface's simple name
 * @param members the members of each record, exception, enum and sealed interface, by the name of its class, in the order of the
 *     schema's parts
 */
record InterfaceDetails(String name, List<Method> methods, SortedMap<String, List<Member>> members) {

    /**
     * A method.
     *
     * @param parameters their names, none of which is empty
     * @param exceptions their {@linkplain StoredNames stored names}, in the order of the schema
     * @param isKotlin whether the method also sends exceptions that it does not declare
     */
    record Method(
            String command,
            String summary,
            boolean isInternal,
            boolean waits,
            List<String> parameters,
            boolean isResultNullable,
            List<String> exceptions,
            boolean isKotlin) {}

    /**
     * A component, field, constant or subclass.
     *
     * @param isRequired whether the JSON of each value has it
     */
    record Member(String javaName, boolean isNullable, boolean isRequired) {}

    static InterfaceDetails of(ServiceInterface service, Class<?> implementation) {
        ProgramCode code = new ProgramCode(implementation);
        InterfaceDetails details = new InterfaceDetails(
                service.type().getSimpleName(),
                service.methods().stream()
                        .map(method -> method.details(() -> code.parameterNames(method.javaMethod())))
                        .toList(),
                new TreeMap<>());
        service.methods().stream().flatMap(ServiceMethod::types).forEach(details::add);
        ServiceEvents events = service.events();
        if (events != null) {
            details.add(events.codec().type());
        }
        return details;
    }

    private void add(JavaType type) {
        if (type.isThrowable()) {
            addFields(type.getRawClass());
            StoredNames.fields(type.getRawClass()).forEach(field -> add(ServiceTypes.typeOf(field, type)));
            return;
        }
        // A test that no class passes sees every class in the type.
        ServiceTypes.contains(type, part -> {
            if (SealedInterfaces.isSealed(part)) {
                members.put(
                        part.getName(),
                        SealedInterfaces.implementations(part).stream()
                                .map(each -> new Member(each.getSimpleName(), false, false))
                                .toList());
            } else if (part.isEnum() || ServiceTypes.isRecord(part)) {
                addFields(part);
            }
            return false;
        });
    }

    private void addFields(Class<?> owner) {
        members.put(
                owner.getName(),
                StoredNames.fields(owner).stream()
                        .map(field -> member(owner, field))
                        .toList());
    }

    private static Member member(Class<?> owner, Field field) {
        boolean isAdded = SinceModule.since(field) > 1;
        boolean isOptional = field.getType() == Optional.class;
        boolean isNullable;
        boolean mayBeLeftOut;
        if (KotlinClass.of(owner).isData()) {
            isNullable = !field.getType().isPrimitive()
                    && !KotlinClass.of(owner).nonNullFields().contains(field);
            mayBeLeftOut = isNullable || KotlinClass.defaultSource(owner, field) != null;
        } else {
            mayBeLeftOut = Nullability.isDeclaredNullable(field.getAnnotatedType());
            isNullable = Nullability.mayBeNull(field.getAnnotatedType(), field.getDeclaringClass());
        }
        return new Member(field.getName(), isOptional || isNullable, !isAdded && !isOptional && !mayBeLeftOut);
    }
}
