package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends the calls of a proxy as commands. Default methods that are not commands run in the caller's process. */
final class ServiceInvocationHandler implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};
    private static final Pattern UNDECLARED_EXCEPTION =
            Pattern.compile("ERR internal error (at index \\d+|in the read) \\(see the log of the node\\)");

    private final Class<?> type;
    private final ServiceInterface service;
    private final SessionPipeline pipeline;

    ServiceInvocationHandler(Class<?> type, ServiceInterface service, SessionPipeline pipeline) {
        this.type = type;
        this.service = service;
        this.pipeline = pipeline;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? NO_ARGUMENTS : given;
        ServiceMethod remote = service.find(method);
        if (remote == null) {
            return invokeLocally(proxy, method, arguments);
        }
        Command command = remote.toCommand(arguments);
        if (!remote.isAsynchronous()) {
            return remote.fromResult(withAdvice(method, pipeline.execute(command, remote.isWrite())));
        }
        return pipeline.submit(command, remote.isWrite()).<@Nullable Object>thenApply(result -> {
            try {
                return remote.fromResult(withAdvice(method, result));
            } catch (Throwable e) {
                throw new CompletionException(e);
            }
        });
    }

    /** The caller's side adds the advice, because nodes of all versions compare the reply's text. */
    private static Result withAdvice(Method method, Result result) {
        return result instanceof Result.Error error
                        && UNDECLARED_EXCEPTION.matcher(error.message()).matches()
                ? new Result.Error(error.message() + ". If " + method.getName()
                        + " throws an exception for its caller, declare it in the interface's throws clause")
                : result;
    }

    private @Nullable Object invokeLocally(Object proxy, Method method, Object[] arguments) throws Throwable {
        Class<?> owner = method.getDeclaringClass();
        if (owner == Object.class) {
            return switch (method.getName()) {
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                default -> "proxy for " + type.getName();
            };
        }
        if (Modifier.isPublic(owner.getModifiers()) && owner.getModule().isExported(owner.getPackageName())) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        getClass().getModule().addReads(owner.getModule());
        return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                .unreflectSpecial(method, owner)
                .asFixedArity()
                .bindTo(proxy)
                .invokeWithArguments(arguments);
    }
}
