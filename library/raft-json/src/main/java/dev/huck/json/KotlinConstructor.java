package dev.huck.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The primary constructor of a Kotlin class.
 *
 * @param fields the field of each parameter
 * @param optional the fields whose parameters have default values
 */
record KotlinConstructor(Constructor<?> declared, List<Field> fields, List<Field> optional, Invoker invoker) {
    /** Calls the constructor, with the default values of the parameters whose fields are not among the keys. */
    interface Invoker {
        Object call(Map<Field, @Nullable Object> arguments) throws ReflectiveOperationException;
    }

    /** Whether a field has a default argument, or an initializer in the body of the class. */
    boolean hasDefault(Field field) {
        return optional.contains(field) || !fields.contains(field);
    }

    /** Returns the parameter of a field, where Kotlin puts the property's annotations; otherwise the field itself. */
    AnnotatedElement parameterOf(Field field) {
        int position = fields.indexOf(field);
        return position < 0 ? field : declared.getParameters()[position];
    }

    /** Whether a field would get its value back if the JSON lacked it. A default may depend on the other parameters. */
    boolean isDefault(Object owner, Field field) {
        try {
            Map<Field, @Nullable Object> others = new HashMap<>();
            for (Field each : fields) {
                others.put(each, each.get(owner));
            }
            others.remove(field);
            field.setAccessible(true);
            return Objects.deepEquals(field.get(owner), field.get(invoker.call(others)));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            return false; // An init block refuses the default beside the other values.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
