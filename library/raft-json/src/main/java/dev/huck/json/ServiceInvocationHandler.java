package dev.huck.json;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.SessionPipeline;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends the calls of a proxy as commands. Default methods that are not commands run in the caller's process. */
final class ServiceInvocationHandler implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};
    private static final Pattern UNDECLARED_EXCEPTION =
            Pattern.compile("ERR internal error (at index \\d+|in the read) \\(see the log of the node\\)");

    /** A node that knows the command checks only the permission for the write in it. */
    private static final Pattern UNKNOWN_KEYED_COMMAND = Pattern.compile(
            "(ERR unknown command|NOPERM .* to run the) '" + Pattern.quote(ServiceCall.KEYED_COMMAND) + "'");

    private final Class<?> type;
    private final ServiceInterface service;
    private final Client client;
    private final SessionPipeline<Result> pipeline;
    private final Duration timeout;
    private final CallOptions options;

    ServiceInvocationHandler(
            Class<?> type,
            ServiceInterface service,
            Client client,
            SessionPipeline<Result> pipeline,
            Duration timeout,
            CallOptions options) {
        this.type = type;
        this.service = service;
        this.client = client;
        this.pipeline = pipeline;
        this.timeout = timeout;
        this.options = options;
    }

    /** Returns the handler of a view, which shares this handler's pipeline. */
    ServiceInvocationHandler with(UnaryOperator<CallOptions> change) {
        return new ServiceInvocationHandler(type, service, client, pipeline, timeout, change.apply(options));
    }

    Object newProxy() {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        return KotlinClass.isKotlin(method.getDeclaringClass())
                ? KotlinCalls.invoke(this::dispatch, service.find(method) != null, proxy, method, given)
                : dispatch(proxy, method, given);
    }

    private @Nullable Object dispatch(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? NO_ARGUMENTS : given;
        ServiceMethod remote = service.find(method);
        if (remote == null) {
            return invokeLocally(type, proxy, method, arguments);
        }
        CallObserver observer = options.observer();
        Command command = remote.toCommand(arguments);
        ObservedCall observed =
                observer == null ? null : new ObservedCall(observer.onStart(type, remote.javaName(), remote.isWrite()));
        if (remote.waits()) {
            WaitingCall call = new WaitingCall(client, command, options.key(), timeout, observed);
            return remote.isAsynchronous()
                    ? cancelling(call.start(), remote, observed)
                    : execute(remote, call::execute, observed);
        }
        ServiceCall call = new ServiceCall(client, command, remote.isWrite(), options, observed);
        return remote.isAsynchronous()
                ? convert(remote, pipeline.submit(call), observed)
                : execute(remote, () -> pipeline.execute(call), observed);
    }

    /** Like {@link #convert}, but the end of the returned future, by a cancellation or a timeout, ends the call. */
    private static CompletableFuture<@Nullable Object> cancelling(
            CompletableFuture<Result> call, ServiceMethod remote, @Nullable ObservedCall observed) {
        CompletableFuture<@Nullable Object> outcome = convert(remote, call, observed);
        var unused = outcome.whenComplete((value, failure) -> call.cancel(false));
        return outcome;
    }

    private static @Nullable Object execute(
            ServiceMethod remote, Supplier<Result> call, @Nullable ObservedCall observed) throws Throwable {
        Throwable failure = null;
        try {
            return remote.fromResult(withAdvice(remote, call.get()));
        } catch (Throwable e) {
            failure = e;
            throw e;
        } finally {
            if (observed != null) {
                observed.end(failure);
            }
        }
    }

    private static CompletableFuture<@Nullable Object> convert(
            ServiceMethod remote, CompletableFuture<Result> call, @Nullable ObservedCall observed) {
        CompletableFuture<@Nullable Object> outcome = call.<@Nullable Object>thenApply(result -> {
            try {
                return remote.fromResult(withAdvice(remote, result));
            } catch (Throwable e) {
                throw new CompletionException(e);
            }
        });
        // The caller gets a copy, because a cancelled stage would not run its action.
        return observed == null
                ? outcome
                : outcome.whenComplete((value, failure) -> observed.end(failure))
                        .copy();
    }

    /** The caller's side adds the advice, because nodes of all versions compare the reply's text. */
    private static Result withAdvice(ServiceMethod method, Result result) {
        if (!(result instanceof Result.Error error)) {
            return result;
        }
        if (UNKNOWN_KEYED_COMMAND.matcher(error.message()).lookingAt()) {
            return new Result.Error(
                    "ERR " + method.javaName() + " was not executed, because a node's release of Huck has"
                            + " no idempotency keys: upgrade all nodes, or call without a key");
        }
        return UNDECLARED_EXCEPTION.matcher(error.message()).matches()
                ? new Result.Error(error.message() + ". If " + method.javaName()
                        + " throws an exception for its caller, declare it in the interface's throws clause")
                : result;
    }

    @SuppressWarnings("ReferenceEquality")
    static @Nullable Object invokeLocally(Class<?> type, Object proxy, Method method, Object[] arguments)
            throws Throwable {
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
        ServiceInvocationHandler.class.getModule().addReads(owner.getModule());
        return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                .unreflectSpecial(method, owner)
                .asFixedArity()
                .bindTo(proxy)
                .invokeWithArguments(arguments);
    }
}
