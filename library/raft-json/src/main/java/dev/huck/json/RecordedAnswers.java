package dev.huck.json;

import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisWriteContext;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * Records all that writes have got from outside their state, such as the time, random numbers and the ids of timers. While the writes
 * are repeated, they get the same answers, and have no effect outside their state.
 */
final class RecordedAnswers {
    private record Thrown(RuntimeException exception) {}

    private final List<@Nullable Object> answers = new ArrayList<>();
    private final WriteContext context = proxy(RedisWriteContext.class, this::callContext);
    private final RandomGenerator random = proxy(RandomGenerator.class, this::callRandom);

    /** The context of the last recorded write. */
    private @Nullable WriteContext actual;

    private boolean isRecording;

    /** The position of the next answer while writes are repeated; otherwise -1. */
    private int next = -1;

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(RecordedAnswers.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns the context that the writes must use. */
    WriteContext context() {
        return context;
    }

    void beginRecording(WriteContext source) {
        actual = source;
        isRecording = true;
    }

    void endRecording() {
        isRecording = false;
    }

    void beginRepetition() {
        next = 0;
    }

    int size() {
        return answers.size();
    }

    /** Returns how many answers the repeated writes have taken. */
    int repeated() {
        return next;
    }

    /** Forgets the answers that the repeated writes have not taken. */
    void endRepetition() {
        answers.subList(next, answers.size()).clear();
        next = -1;
    }

    void clear() {
        answers.clear();
        next = -1;
    }

    /** Asks the source, unless a write is being repeated. */
    @SuppressWarnings({"unchecked", "NullAway"}) // A deterministic write asks the same questions in the same order.
    <T extends @Nullable Object> T get(Supplier<T> source) {
        if (next >= 0) {
            Object answer = answers.get(next++);
            if (answer instanceof Thrown thrown) {
                throw thrown.exception;
            }
            return (T) (answer instanceof byte[] bytes ? bytes.clone() : answer);
        } else if (!isRecording) {
            return source.get();
        }
        isRecording = false; // What the source asks itself is not asked in a repetition.
        try {
            T answer = source.get();
            answers.add(
                    answer instanceof Runnable
                            ? (Runnable) () -> {}
                            : answer instanceof byte[] bytes ? bytes.clone() : answer);
            return answer;
        } catch (RuntimeException e) {
            answers.add(new Thrown(e));
            throw e;
        } finally {
            isRecording = true;
        }
    }

    private @Nullable Object callContext(Object proxy, Method method, Object @Nullable [] arguments) {
        WriteContext target = Objects.requireNonNull(actual);
        return method.getName().equals("random") ? random : get(() -> invoke(target, method, arguments));
    }

    private @Nullable Object callRandom(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        WriteContext target = Objects.requireNonNull(actual);
        if (BaseStream.class.isAssignableFrom(method.getReturnType())) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        } else if (arguments != null && arguments[0] instanceof byte[] filled) {
            byte[] drawn = get(() -> {
                target.random().nextBytes(filled);
                return filled;
            });
            System.arraycopy(drawn, 0, filled, 0, filled.length);
            return null;
        }
        return get(() -> invoke(target.random(), method, arguments));
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
