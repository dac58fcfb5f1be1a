package dev.huck.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kotlin.Metadata;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.KProperty;
import kotlin.reflect.KType;
import kotlin.reflect.full.KClasses;
import kotlin.reflect.jvm.KCallablesJvm;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;

/** Describes classes and functions with kotlin-reflect. It must be used only if {@link KotlinClass#HAS_REFLECTION}. */
final class KotlinReflection {
    /** The {@linkplain Metadata#k kind} of a declared class, as opposed to that of a file or a lambda. */
    private static final int DECLARED_CLASS = 1;

    private KotlinReflection() {}

    static KotlinClass describe(Class<?> type) {
        Metadata metadata = type.getAnnotation(Metadata.class);
        if (metadata == null || metadata.k() != DECLARED_CLASS) {
            return KotlinClass.NONE;
        }
        KClass<?> kotlin = JvmClassMappingKt.getKotlinClass(type);
        if (kotlin.isValue()) {
            return KotlinClass.unsupported(valueClassProblem(kotlin));
        }
        if (kotlin.isSealed()) {
            List<Class<?>> subclasses = new ArrayList<>();
            kotlin.getSealedSubclasses().forEach(each -> subclasses.add(JvmClassMappingKt.getJavaClass(each)));
            return new KotlinClass(false, null, subclasses, null, List.of(), null);
        }
        try {
            KFunction<?> primary = KClasses.getPrimaryConstructor(kotlin);
            if (primary == null || kotlin.isAbstract()) {
                return KotlinClass.NONE;
            }
            return new KotlinClass(
                    kotlin.isData(),
                    null,
                    List.of(),
                    constructor(type, primary),
                    kotlin.isData() ? nonNullFields(kotlin) : List.of(),
                    null);
        } catch (IllegalArgumentException e) {
            return KotlinClass.unsupported(String.valueOf(e.getMessage()));
        }
    }

    private static KotlinConstructor constructor(Class<?> type, KFunction<?> primary) {
        List<KParameter> parameters = primary.getParameters();
        parameters.forEach(each -> refuseValueClass(each.getType()));
        Constructor<?> declared = ReflectJvmMapping.getJavaConstructor(primary);
        if (declared == null
                || declared.getParameterCount() != parameters.size()
                || parameters.stream().anyMatch(each -> each.getKind() != KParameter.Kind.VALUE)) {
            throw new IllegalArgumentException("it is an inner or local class: declare it at the top level");
        }
        List<Field> fields = new ArrayList<>();
        List<Field> optional = new ArrayList<>();
        for (KParameter parameter : parameters) {
            Field field = StoredNames.fields(type).stream()
                    .filter(each -> each.getName().equals(parameter.getName())
                            && each.getType() == declared.getParameterTypes()[parameter.getIndex()])
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("its constructor's parameter " + parameter.getName()
                            + " is not saved: make it a val or var that is not transient"));
            ServiceTypes.requireOpen(field.getDeclaringClass());
            field.setAccessible(true);
            fields.add(field);
            if (parameter.isOptional()) {
                optional.add(field);
            }
        }
        return new KotlinConstructor(declared, fields, optional, arguments -> {
            Map<KParameter, @Nullable Object> given = new HashMap<>();
            arguments.forEach((field, value) -> given.put(parameters.get(fields.indexOf(field)), value));
            KCallablesJvm.setAccessible(primary, true);
            return primary.callBy(given);
        });
    }

    private static List<Field> nonNullFields(KClass<?> type) {
        List<Field> fields = new ArrayList<>();
        for (KProperty<?> property : KClasses.getDeclaredMemberProperties(type)) {
            KType declared = property.getReturnType();
            Field field = ReflectJvmMapping.getJavaField(property);
            // A type parameter may stand for a nullable type.
            if (field != null
                    && !property.isLateinit()
                    && !declared.isMarkedNullable()
                    && declared.getClassifier() instanceof KClass) {
                fields.add(field);
            }
        }
        return fields;
    }

    /** Returns null if the method is no Kotlin function, but a property's accessor, for example. */
    static @Nullable KotlinFunction describe(Method method) {
        KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
        if (function == null) {
            return null;
        }
        refuseValueClass(function.getReturnType());
        List<KotlinFunction.Argument> arguments = new ArrayList<>();
        for (KParameter parameter : function.getParameters()) {
            if (parameter.getKind() != KParameter.Kind.INSTANCE) {
                refuseValueClass(parameter.getType());
                arguments.add(new KotlinFunction.Argument(
                        Objects.requireNonNullElse(parameter.getName(), "receiver"),
                        parameter.getType().isMarkedNullable()));
            }
        }
        return new KotlinFunction(arguments, function.getReturnType().isMarkedNullable());
    }

    /** The JVM sees only the content of a value class, so a client could bypass the checks in its init block. */
    private static void refuseValueClass(KType type) {
        if (type.getClassifier() instanceof KClass<?> kotlin && kotlin.isValue()) {
            throw new IllegalArgumentException(valueClassProblem(kotlin));
        }
    }

    private static String valueClassProblem(KClass<?> type) {
        return type.getSimpleName()
                + " is a value class: use a data class, or a type such as Long or java.time.Duration";
    }
}
