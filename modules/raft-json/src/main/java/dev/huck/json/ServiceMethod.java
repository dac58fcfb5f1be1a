package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One method of a typed service. Converts its calls to commands and its outcomes to replies, and both back. */
final class ServiceMethod {
    /** Nodes and clients treat these commands as parts of a transaction, whatever the state machine declares. */
    private static final Set<String> TRANSACTION_COMMANDS = Set.of("multi", "exec", "discard", "watch", "unwatch");

    private final Method method;
    private final String name;
    private final boolean isWrite;
    private final boolean isAsynchronous;
    private final boolean returnsOptional;
    private final int since;
    private final ValueCodec[] parameters;
    private final Arity arity;

    /** Null if the method returns nothing. */
    private final @Nullable ValueCodec result;

    /** The declared exceptions, each before its superclasses. */
    private final List<ExceptionCodec> exceptions = new ArrayList<>();

    /** Checks a method, and throws {@link IllegalArgumentException} if it can't be supported. */
    ServiceMethod(Class<?> service, Method method) {
        this.method = method;
        name = method.getName().toLowerCase(Locale.ROOT);
        if (!name.matches("\\w+") || TRANSACTION_COMMANDS.contains(name)) {
            throw new IllegalArgumentException("'" + name + "' can't be the name of a command: rename the method");
        }
        if (method.getTypeParameters().length > 0) {
            throw new IllegalArgumentException("it has type parameters: name the types");
        }
        if (!method.trySetAccessible()) {
            ServiceTypes.requireOpen(method.getDeclaringClass());
        }
        isWrite = method.isAnnotationPresent(Write.class);
        since = SinceModule.since(method);

        TypeFactory types = ValueCodec.JSON.getTypeFactory();
        TypeBindings bindings = types.constructType(service)
                .findSuperType(method.getDeclaringClass())
                .getBindings();
        parameters = Arrays.stream(method.getGenericParameterTypes())
                .map(type -> new ValueCodec(types.resolveMemberType(type, bindings)))
                .toArray(ValueCodec[]::new);
        int required = parameters.length;
        while (required > 0 && parameters[required - 1].isOptional()) {
            required--;
        }
        arity = Arity.arity(required, parameters.length);

        JavaType returned = types.resolveMemberType(method.getGenericReturnType(), bindings);
        isAsynchronous = returned.hasRawClass(CompletionStage.class) || returned.hasRawClass(CompletableFuture.class);
        JavaType value = isAsynchronous ? returned.containedTypeOrUnknown(0) : returned;
        returnsOptional = value.hasRawClass(Optional.class);
        result = value.hasRawClass(void.class) || value.hasRawClass(Void.class)
                ? null
                : new ValueCodec(returnsOptional ? value.getContentType() : value);
        Arrays.stream(method.getExceptionTypes()).forEach(this::declare);
    }

    private void declare(Class<?> exception) {
        // An I/O exception is a failure of one node, and a CommandException is an error reply already.
        if (exception == IOException.class
                || exception == UncheckedIOException.class
                || exception == CommandException.class
                || HuckException.class.isAssignableFrom(exception)
                || exceptions.stream().anyMatch(other -> other.type() == exception)) {
            return;
        }
        if (IOException.class.isAssignableFrom(exception)) {
            throw new IllegalArgumentException(exception.getName() + " can't be a result, because an IOException counts"
                    + " as a failure of the node: throw a subclass of Exception instead");
        }
        if (exception.isSealed()) {
            Arrays.stream(exception.getPermittedSubclasses()).forEach(this::declare);
            if (Modifier.isAbstract(exception.getModifiers())) {
                return;
            }
        }
        ExceptionCodec codec = new ExceptionCodec(exception);
        if (exceptions.stream().anyMatch(codec::clashesWith)) {
            throw new IllegalArgumentException("two exceptions have the error code " + codec.code() + ": rename one");
        }
        int position = 0;
        while (position < exceptions.size() && !exceptions.get(position).type().isAssignableFrom(exception)) {
            position++;
        }
        exceptions.add(position, codec);
    }

    /** Checks what depends on where the state is, and throws {@link IllegalArgumentException} if it is unsupported. */
    void checkState(boolean isOnDisk) {
        if (isOnDisk && Arrays.stream(DiskState.class.getMethods()).anyMatch(this::hasSignatureOf)) {
            throw new IllegalArgumentException(
                    "it is also a method of DiskState, which only the node may call: rename the method");
        }
        // Without a store, only the arguments and the state can cause the exception, so every node would fail for good.
        if (!isOnDisk
                && Arrays.stream(method.getExceptionTypes())
                        .anyMatch(type -> type == IOException.class || type == UncheckedIOException.class)) {
            throw new IllegalArgumentException("an I/O exception counts as a failure of the node, so only the service"
                    + " of a DiskState may declare it: catch it, and throw an exception of your own");
        }
    }

    private boolean hasSignatureOf(Method other) {
        return method.getName().equals(other.getName())
                && Arrays.equals(method.getParameterTypes(), other.getParameterTypes());
    }

    /** Returns the method's name in Java. */
    String javaName() {
        return method.getName();
    }

    /** Returns the command's name. */
    String name() {
        return name;
    }

    Arity arity() {
        return arity;
    }

    boolean isWrite() {
        return isWrite;
    }

    boolean isAsynchronous() {
        return isAsynchronous;
    }

    int newestVersion() {
        return IntStream.concat(
                        Arrays.stream(parameters).mapToInt(ValueCodec::newestVersion),
                        exceptions.stream().mapToInt(ExceptionCodec::newestVersion))
                .reduce(Math.max(since, result == null ? 1 : result.newestVersion()), Math::max);
    }

    CommandSpec describe(CommandSpec spec) {
        String summary = isWrite
                ? method.getAnnotation(Write.class).value()
                : method.getAnnotation(Read.class).value();
        return spec.help(summary, syntax());
    }

    private String[] syntax() {
        return IntStream.range(0, parameters.length)
                .mapToObj(i -> i < arity.least() ? parameterName(i) : "[" + parameterName(i) + "]")
                .toArray(String[]::new);
    }

    private String parameterName(int position) {
        Parameter parameter = method.getParameters()[position];
        return parameter.isNamePresent() ? parameter.getName() : "argument" + (position + 1);
    }

    Command toCommand(@Nullable Object[] arguments) {
        Object[] words = new Object[parameters.length];
        for (int i = 0; i < words.length; i++) {
            Object argument = arguments[i];
            if (argument == null) {
                throw new NullPointerException("'" + parameterName(i) + "' of " + method.getName()
                        + " is null: declare it as an Optional if it may be missing");
            }
            try {
                words[i] = parameters[i].toArgument(argument);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "'" + parameterName(i) + "' of " + method.getName() + " can't be sent: " + e.getMessage(), e);
            }
        }
        return Command.of(name, words);
    }

    /** Checks a command before it is logged. The error names the parameter. */
    void check(Command command) {
        if (!arity.accepts(command.count())) {
            throw new CommandException(
                    CommandException.wrongNumberOfArguments(command).getMessage() + ": use "
                            + (name.toUpperCase(Locale.ROOT) + " " + String.join(" ", syntax())).strip());
        }
        for (int i = 0; i < command.count(); i++) {
            try {
                parameters[i].checkArgument(command, i);
            } catch (IllegalArgumentException e) {
                throw invalid(i, e);
            }
            if (isWrite && !parameters[i].acceptsAnything()) {
                argument(command, i);
            }
        }
    }

    private Object argument(Command command, int position) {
        try {
            return parameters[position].fromArgument(command, position, Integer.MAX_VALUE);
        } catch (IllegalArgumentException e) {
            throw invalid(position, e);
        }
    }

    private CommandException invalid(int position, IllegalArgumentException reason) {
        return new CommandException(
                "ERR invalid '" + parameterName(position) + "' for '" + name + "': " + reason.getMessage());
    }

    /**
     * Reads an argument of a logged write. Nodes compare the error, so its text depends neither on the names of
     * parameters, nor on Jackson, nor on whether this node knows what a newer version has added.
     */
    private Object loggedArgument(Command command, int position, int version) {
        try {
            return parameters[position].fromArgument(command, position, version);
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR argument " + (position + 1) + " of '" + name + "' is invalid in version "
                    + version + " of the service; additions work once all nodes are upgraded");
        }
    }

    /** Checks that a timer's command can run in a version. The error may become the result of a logged write. */
    void checkScheduled(Command command, int version) {
        if (version < since) {
            throw new CommandException("ERR '" + name + "' works once all nodes are upgraded to version " + since);
        }
        if (!arity.accepts(command.count())) {
            throw CommandException.wrongNumberOfArguments(command);
        }
        for (int i = 0; i < command.count(); i++) {
            if (version == Integer.MAX_VALUE) {
                argument(command, i);
            } else {
                loggedArgument(command, i, version);
            }
        }
    }

    /** Runs a command on the implementation; {@code write} is null for a read. */
    void run(
            Object implementation,
            ServiceTimers timers,
            ReadContext read,
            @Nullable WriteContext write,
            Command command,
            Reply reply)
            throws IOException {
        int version = write == null ? Integer.MAX_VALUE : write.version();
        if (version < since) {
            throw CommandException.unknown(command);
        }
        Object[] arguments = new Object[parameters.length];
        for (int i = 0; i < arguments.length; i++) {
            if (i >= command.count()) {
                arguments[i] = Optional.empty();
            } else {
                arguments[i] = write == null ? argument(command, i) : loggedArgument(command, i, version);
            }
        }
        Object value;
        CallContext context = CallContext.begin(read, write, timers);
        try {
            value = method.invoke(implementation, arguments);
            if (isAsynchronous) {
                value = completedValue((CompletionStage<?>) value);
            }
        } catch (InvocationTargetException | CompletionException e) {
            throw toError(Objects.requireNonNullElse(e.getCause(), e), version);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        } finally {
            context.end();
        }
        if (returnsOptional && value != null) {
            value = ((Optional<?>) value).orElse(null);
        }
        if (result == null) {
            reply.ok();
        } else if (value == null) {
            reply.nil();
        } else {
            result.writeResult(value, version, reply);
        }
    }

    private @Nullable Object completedValue(CompletionStage<?> stage) {
        CompletableFuture<?> future = stage.toCompletableFuture();
        if (!future.isDone()) {
            throw new IllegalStateException(method.getName() + " must return a completed stage, such as"
                    + " CompletableFuture.completedFuture(result): only the caller's side is asynchronous");
        }
        return future.join();
    }

    /** Returns the error reply for a declared exception. The node handles other exceptions as those of any command. */
    private RuntimeException toError(Throwable thrown, int version) throws IOException {
        for (ExceptionCodec exception : exceptions) {
            if (exception.type().isInstance(thrown)) {
                return new CommandException(exception.encode(thrown, version));
            }
        }
        if (thrown instanceof IOException failure) {
            throw failure;
        }
        if (thrown instanceof Error error) {
            throw error;
        }
        return thrown instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(thrown);
    }

    /** Returns the value that a reply stands for, or throws the exception that it stands for. */
    @Nullable
    Object fromResult(Result reply) throws Throwable {
        Throwable failure;
        try {
            if (!(reply instanceof Result.Error error)) {
                Object value = result == null || reply instanceof Result.Nil ? null : result.fromResult(reply);
                return returnsOptional ? Optional.ofNullable(value) : value;
            }
            failure = fromError(error.message());
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            throw new IllegalStateException(
                    method.getName() + " was executed, but its reply can't be read: do the nodes serve this interface?",
                    e);
        }
        throw failure;
    }

    private Throwable fromError(String error) throws IOException, ReflectiveOperationException {
        for (ExceptionCodec exception : exceptions) {
            if (exception.matches(error)) {
                return exception.decode(error);
            }
        }
        boolean isTooEarly = since > 1 && error.startsWith("ERR unknown command");
        return new CommandException(
                isTooEarly ? "ERR '" + name + "' works once all nodes are upgraded to version " + since : error);
    }
}
