package dev.huck.json;

import dev.huck.common.RewordedException;
import dev.huck.raft.api.CommandException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import kotlin.jvm.functions.Function2;
import org.jspecify.annotations.Nullable;

/** Runs a {@code suspend} function on a node, where it must return without suspending. Needs Kotlin's standard library. */
final class KotlinImplementation {
    private KotlinImplementation() {}

    @SuppressWarnings("ReferenceEquality")
    static @Nullable Object invoke(Method method, Object implementation, @Nullable Object[] arguments)
            throws InvocationTargetException, IllegalAccessException {
        NonSuspendingContext context = new NonSuspendingContext(method.getName());
        @Nullable Object[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = context;
        Object value = method.invoke(implementation, all);
        if (value == IntrinsicsKt.getCOROUTINE_SUSPENDED()) {
            throw context.refusal();
        }
        return value;
    }

    /**
     * A context that fails on every use. Whatever suspends or starts a coroutine first looks for a dispatcher or a job, so it
     * fails at the same point on every node, before another thread can get any of the function's code.
     */
    private record NonSuspendingContext(String function) implements Continuation<Object>, CoroutineContext {
        CommandException refusal() {
            return new RewordedException(
                    "ERR the implementation of " + function + " must not suspend or start coroutines, as"
                            + " delay, withContext and launch do: only the caller suspends. Use a timer or a leader task",
                    "ERR the implementation has suspended");
        }

        @Override
        public CoroutineContext getContext() {
            return this;
        }

        @Override
        public void resumeWith(Object result) {
            throw refusal();
        }

        @Override
        public <E extends CoroutineContext.Element> E get(CoroutineContext.Key<E> key) {
            throw refusal();
        }

        @Override
        public <R> R fold(R initial, Function2<? super R, ? super CoroutineContext.Element, ? extends R> operation) {
            throw refusal();
        }

        @Override
        public CoroutineContext plus(CoroutineContext other) {
            throw refusal();
        }

        @Override
        public CoroutineContext minusKey(CoroutineContext.Key<?> key) {
            throw refusal();
        }
    }
}
