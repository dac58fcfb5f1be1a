package dev.huck.json;

import dev.huck.common.RewordedException;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the exceptions of a Kotlin function, which declares none: the application's own Kotlin exceptions, and that of
 * {@code require}. The reply names the class as {@code "@type"}. Such an exception is not in the schema, so nodes
 * compare it as they do any undeclared exception, and a later program may change it.
 */
final class KotlinExceptions {
    private static final String TYPE_PREFIX = " {\"" + SealedInterfaces.TYPE + "\":\"";
    private static final Logger LOG = LoggerFactory.getLogger(KotlinExceptions.class);

    private static final ClassValue<Optional<ExceptionCodec>> CODECS = new ClassValue<>() {
        @Override
        protected Optional<ExceptionCodec> computeValue(Class<?> type) {
            try {
                return isForCaller(type) ? Optional.of(new ExceptionCodec(type)) : Optional.empty();
            } catch (IllegalArgumentException e) {
                LOG.warn("Callers get an internal error in place of {}: {}", type.getName(), e.getMessage());
                return Optional.empty();
            }
        }
    };

    private KotlinExceptions() {}

    private static boolean isForCaller(Class<?> type) {
        return type == IllegalArgumentException.class
                || (KotlinClass.isKotlin(type)
                        && Exception.class.isAssignableFrom(type)
                        && !type.isAnonymousClass()
                        && !type.getName().matches("kotlinx?\\..*")
                        && Stream.of(IOException.class, UncheckedIOException.class, CommandException.class)
                                .noneMatch(handled -> handled.isAssignableFrom(type)));
    }

    /** Returns the error reply for an undeclared exception, or else that exception; {@code write} is null for a read. */
    static Throwable encode(Method method, Throwable thrown, @Nullable WriteContext write) {
        ExceptionCodec codec = KotlinClass.isKotlin(method.getDeclaringClass())
                ? CODECS.get(thrown.getClass()).orElse(null)
                : null;
        if (codec == null || isDeclared(method, thrown)) {
            return thrown;
        }
        String error = codec.encodeWithType(thrown);
        return write == null
                ? new CommandException(error)
                : new RewordedException(
                        error, "ERR internal error at index " + write.index() + " (see the log of the node)");
    }

    static boolean isDeclared(Method method, Throwable thrown) {
        return Arrays.stream(method.getExceptionTypes()).anyMatch(type -> type.isInstance(thrown));
    }

    /** Returns the exception that an error reply names, or a {@link CommandException} if the caller has no such class. */
    static Throwable decode(Method method, String error) throws IOException, ReflectiveOperationException {
        int space = error.indexOf(' ');
        int start = space + TYPE_PREFIX.length();
        int end = error.indexOf('"', start);
        Class<?> service = method.getDeclaringClass();
        if (!KotlinClass.isKotlin(service) || !error.startsWith(TYPE_PREFIX, space) || end < 0) {
            return new CommandException(error);
        }
        try {
            // The class is not initialized unless it is an exception that a node could have sent.
            ExceptionCodec codec = CODECS.get(
                            Class.forName(error.substring(start, end), false, service.getClassLoader()))
                    .orElse(null);
            return codec != null && codec.matches(error) ? codec.decode(error) : new CommandException(error);
        } catch (ClassNotFoundException e) {
            return new CommandException(error);
        }
    }
}
