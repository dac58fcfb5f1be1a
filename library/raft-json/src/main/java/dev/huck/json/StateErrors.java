package dev.huck.json;

import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Rewords Jackson's failures to write or read a state, because the application can't follow Jackson's advice. */
final class StateErrors {
    static final String IF_NOT_DATA =
            "if the field is not data, such as a logger or a listener, make it transient or static";

    private StateErrors() {}

    /** Explains a failure to write a state. */
    static IOException unwritable(Object state, JsonMappingException failure) {
        if (failure.getPath().isEmpty()) {
            return isEmptyClass(failure)
                    ? new IOException("it has no field to save: keep the data in fields that are neither static nor"
                            + " transient. A service without data needs one unused field")
                    : failure;
        }
        String top = state.getClass().getSimpleName() + "."
                + failure.getPath().get(0).getFieldName();
        return new IOException("the field " + top + " can't be saved: " + whyUnwritable(failure), failure.getCause());
    }

    private static boolean isEmptyClass(JsonMappingException failure) {
        return failure instanceof InvalidDefinitionException
                && String.valueOf(failure.getOriginalMessage()).contains("FAIL_ON_EMPTY_BEANS");
    }

    private static String whyUnwritable(JsonMappingException failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof StreamConstraintsException || cause instanceof StackOverflowError) {
            return "its objects form a cycle or are nested too deeply: refer to an object by its key";
        }
        if (cause instanceof ConcurrentModificationException) {
            return "it has a subList of a list that has changed since, or another thread changes it: keep a copy";
        }
        if (failure instanceof InvalidDefinitionException invalid && invalid.getType() != null) {
            Class<?> type = invalid.getType().getRawClass();
            if (InstantSource.class.isAssignableFrom(type)) {
                return "a clock differs between the nodes: take the time from the command's context, as in"
                        + " CallContext.write().now(). If no command uses the clock, make the field transient or static";
            }
            if (ObjectTraits.isFromJdk(type)) {
                return unsupported(type);
            }
            if (isEmptyClass(failure)) {
                return type.getName() + " has no field to save: make it a record or an enum's constant; " + IF_NOT_DATA;
            }
        }
        return failure.getOriginalMessage();
    }

    static String unsupported(Class<?> jdkType) {
        return jdkType.getName() + " is not supported: keep its data in a class or record of your own; " + IF_NOT_DATA;
    }

    /** Explains why this program can't read a snapshot. */
    static IOException unreadable(JsonMappingException failure) {
        if (failure instanceof UnrecognizedPropertyException unknown) {
            String name = unknown.getPropertyName();
            String owner = unknown.getReferringClass().getSimpleName();
            return new IOException(
                    "the snapshot has the field " + owner + "." + name + ", which this program lacks. If a newer"
                            + " program wrote the snapshot, start that program. If the field was"
                            + " renamed, mark it with @Formerly(\"" + name + "\"). To drop its data, mark " + owner
                            + " with @JsonIgnoreProperties(\"" + name + "\")",
                    failure);
        }
        for (int i = failure.getPath().size() - 1; i >= 0; i--) {
            JsonMappingException.Reference step = failure.getPath().get(i);
            Class<?> owner = owner(step);
            if (owner != null && failure instanceof ValueInstantiationException) {
                return misfit(
                        owner,
                        step.getFieldName(),
                        whyUnreadable(failure) + ". Let the constructor accept the"
                                + " stored data, and check new data in the write instead",
                        failure);
            }
            if (owner != null) {
                return doesNotFit(owner, step.getFieldName(), whyUnreadable(failure), failure);
            }
        }
        return failure;
    }

    /** Returns the class whose field a step of a path is; null for an element or an entry. */
    private static @Nullable Class<?> owner(JsonMappingException.Reference step) {
        Object from = step.getFrom();
        if (from == null || step.getFieldName() == null) {
            return null;
        }
        Class<?> type = from instanceof Class<?> named ? named : from.getClass();
        return Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type) ? null : type;
    }

    static IOException doesNotFit(Class<?> owner, String field, String why, Exception cause) {
        return misfit(
                owner,
                field,
                why + ". Undo the change, and add a field with another name for the new type. To drop the data,"
                        + " remove the old field and mark " + owner.getSimpleName() + " with @JsonIgnoreProperties(\""
                        + field + "\")",
                cause);
    }

    private static IOException misfit(Class<?> owner, String field, String explanation, Exception cause) {
        return new IOException(
                "the snapshot's value of the field " + owner.getSimpleName() + "." + field
                        + " does not fit this program: " + explanation,
                cause);
    }

    private static String whyUnreadable(JsonMappingException failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof InvalidTypeIdException unknown && unknown.getTypeId() != null) {
            return lacks(unknown.getBaseType().getRawClass(), "subclass", unknown.getTypeId());
        }
        if (failure instanceof InvalidFormatException invalid
                && invalid.getTargetType() != null
                && invalid.getTargetType().isEnum()
                && invalid.getValue() instanceof String constant) {
            return lacks(invalid.getTargetType(), "constant", constant);
        }
        if (failure instanceof ValueInstantiationException refused && cause != null) {
            return "the constructor of " + refused.getType().getRawClass().getSimpleName() + " refuses it with "
                    + cause;
        }
        if (cause instanceof InputCoercionException) {
            return "the number is out of range";
        }
        if (failure instanceof MismatchedInputException mismatch) {
            Class<?> wanted = mismatch.getTargetType();
            return wanted == null ? "it has another type" : "it is not of the type " + wanted.getSimpleName();
        }
        return failure.getOriginalMessage();
    }

    private static String lacks(Class<?> type, String kind, String name) {
        return type.getSimpleName() + " has no " + kind + " " + name
                + " (if that was renamed, mark it with @Formerly(\"" + name + "\"))";
    }
}
