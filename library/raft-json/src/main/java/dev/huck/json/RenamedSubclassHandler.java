package dev.huck.json;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lets Jackson, which knows the stored name of a sealed type's subclass, also read the name in Java. */
final class RenamedSubclassHandler extends DeserializationProblemHandler {
    /** Returns the renamed classes that a type permits, directly or through other sealed types. */
    static Stream<Class<?>> renamedSubclasses(Class<?> type) {
        return SealedInterfaces.permitted(type)
                .flatMap(each -> Stream.concat(
                        Stream.<Class<?>>of(each).filter(StoredNames::isRenamed), renamedSubclasses(each)));
    }

    @Override
    public @Nullable JavaType handleUnknownTypeId(
            DeserializationContext context, JavaType sealed, String name, TypeIdResolver names, String failure) {
        return renamedSubclasses(sealed.getRawClass())
                .filter(each -> !each.isInterface() && each.getSimpleName().equals(name))
                .findFirst()
                .map(each -> context.constructSpecializedType(sealed, each))
                .orElse(null);
    }
}
