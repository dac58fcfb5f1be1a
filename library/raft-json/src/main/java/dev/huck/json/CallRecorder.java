package dev.huck.json;

import dev.huck.raft.api.Command;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a {@link ScheduledCall} to the command that a client's proxy would send for it. */
final class CallRecorder implements InvocationHandler {
    private final ServiceInterface service;
    private final List<Command> commands = new ArrayList<>();

    private CallRecorder(ServiceInterface service) {
        this.service = service;
    }

    /**
     * Returns the command of a call.
     *
     * @throws IllegalArgumentException unless the call is one call of a write method of the service
     */
    static <T> Command record(ServiceInterface service, Class<T> type, ScheduledCall<T> call) {
        if (!type.isInterface()) {
            throw new IllegalArgumentException("pass the service's interface to schedule, not " + type.getName());
        }
        CallRecorder recorder = new CallRecorder(service);
        try {
            call.call(type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, recorder)));
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalArgumentException("the function of a timer must only call a method of its parameter", e);
        }
        if (recorder.commands.size() != 1) {
            throw new IllegalArgumentException("the function of a timer must call one method of its parameter, as in"
                    + " seats -> seats.release(number), but it has called " + recorder.commands.size());
        }
        return recorder.commands.get(0);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) {
        ServiceMethod called = service.find(method);
        if (called == null || !called.isWrite()) {
            throw new IllegalArgumentException("a timer can only call a @Write method of the service that schedules"
                    + " it, not " + method.getDeclaringClass().getSimpleName() + "." + method.getName());
        }
        commands.add(called.toCommand(arguments == null ? new Object[0] : arguments));
        if (KotlinFunction.isSuspend(method)) {
            return KotlinFunction.placeholderResult(method);
        }
        Class<?> result = method.getReturnType();
        // A proxy must not return null for a primitive.
        return result == void.class ? null : Array.get(Array.newInstance(result, 1), 0);
    }
}
