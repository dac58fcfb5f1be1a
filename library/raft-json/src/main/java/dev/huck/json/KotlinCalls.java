package dev.huck.json;

import dev.huck.raft.api.CommandException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import kotlin.ResultKt;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.ContinuationInterceptor;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import kotlinx.coroutines.CoroutineDispatcher;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.ExecutorsKt;
import kotlinx.coroutines.JobKt;
import kotlinx.coroutines.future.FutureKt;
import org.jspecify.annotations.Nullable;

/** Adapts a proxy's calls to the functions of a Kotlin interface. Needs Kotlin's standard library. */
final class KotlinCalls {
    private static final boolean HAS_KOTLINX = KotlinClass.isPresent("kotlinx.coroutines.future.FutureKt");

    private KotlinCalls() {}

    static Object unit() {
        return Unit.INSTANCE;
    }

    /**
     * Calls a function.
     *
     * @param handler calls it as a Java method, and returns a stage for a command that is a suspend function
     */
    static @Nullable Object invoke(
            InvocationHandler handler, boolean isCommand, Object proxy, Method method, Object @Nullable [] given)
            throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        @SuppressWarnings("unchecked") // the continuation takes the function's result
        Continuation<Object> caller =
                KotlinFunction.isSuspend(method) ? (Continuation<Object>) arguments[arguments.length - 1] : null;
        try {
            if (isCommand && caller != null) {
                if (HAS_KOTLINX) {
                    Kotlinx.ensureActive(caller);
                }
                CompletionStage<?> reply = (CompletionStage<?>) handler.invoke(proxy, method, arguments);
                return HAS_KOTLINX ? Kotlinx.await(reply, caller) : await(reply, caller);
            }
            Method body = isCommand ? null : KotlinFunction.defaultBody(method);
            return body == null ? handler.invoke(proxy, method, arguments) : invokeBody(body, proxy, arguments);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            if (KotlinExceptions.isDeclared(method, e)) {
                throw e;
            }
            // The JDK's proxy would wrap a checked exception in an UndeclaredThrowableException.
            if (caller == null) {
                throw new CommandException(
                        "ERR " + method.getName() + " has thrown " + e + ". To catch that exception, let it"
                                + " extend RuntimeException, or make the function suspend");
            }
            return await(CompletableFuture.failedFuture(e), caller);
        }
    }

    private static @Nullable Object invokeBody(Method body, Object proxy, Object[] arguments) throws Throwable {
        body.setAccessible(true);
        try {
            return body.invoke(
                    null,
                    Stream.concat(Stream.of(proxy), Arrays.stream(arguments)).toArray());
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /** Waits without cancellation. It changes threads, so that a caller without a dispatcher can't block the client. */
    private static Object await(CompletionStage<?> reply, Continuation<Object> caller) {
        Continuation<Object> dispatched = IntrinsicsKt.intercepted(caller);
        reply.whenCompleteAsync((value, failure) ->
                dispatched.resumeWith(failure == null ? value : ResultKt.createFailure(unwrap(failure))));
        return IntrinsicsKt.getCOROUTINE_SUSPENDED();
    }

    private static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
    }

    /** Uses kotlinx.coroutines, from which cancellation comes. An application need not have that library. */
    private static final class Kotlinx {
        static void ensureActive(Continuation<Object> caller) {
            JobKt.ensureActive(caller.getContext());
        }

        static @Nullable Object await(CompletionStage<?> reply, Continuation<Object> caller) {
            CoroutineContext context = caller.getContext();
            boolean hasOwnThreads = context.get(ContinuationInterceptor.Key) instanceof CoroutineDispatcher dispatcher
                    && dispatcher.isDispatchNeeded(context);
            Executor executor = hasOwnThreads ? Runnable::run : ExecutorsKt.asExecutor(Dispatchers.getIO());
            CompletableFuture<Object> outcome = new CompletableFuture<>();
            reply.whenCompleteAsync(
                    (value, failure) -> {
                        if (failure == null) {
                            outcome.complete(value);
                        } else {
                            outcome.completeExceptionally(unwrap(failure));
                        }
                    },
                    executor);
            return FutureKt.await(outcome, caller);
        }
    }
}
