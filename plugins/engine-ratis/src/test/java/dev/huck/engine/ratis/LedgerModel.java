package dev.huck.engine.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;

/** Runs the state class of a {@link LedgerSource} without Huck, and lets each step choose its program. */
final class LedgerModel {
    private final List<Timer> timers = new ArrayList<>();
    private Object state;
    private int hour;
    private int version = 1;

    /**
     * A write, or an hour that passes.
     *
     * @param version the version that was in use
     */
    record Step(String method, int account, int amount, int version) {
        static final String HOUR = "an hour passes";
    }

    private record Timer(int hour, int account) {}

    LedgerModel(ClassLoader program) {
        state = create(program);
    }

    /** Returns the result as text, which for a refusal is the error. */
    String apply(ClassLoader program, Step step) {
        switchTo(program);
        version = step.version();
        if (!step.method().equals(Step.HOUR)) {
            return call(step.method(), step.account(), step.amount());
        }
        hour++;
        timers.sort(Comparator.comparingInt(Timer::hour));
        while (!timers.isEmpty() && timers.get(0).hour() <= hour) {
            call("expire", timers.remove(0).account());
        }
        return "";
    }

    /** Returns the state as the service reports it, which is without the timers. */
    String report() {
        return call("report");
    }

    long steps() {
        return Long.parseLong(call("steps"));
    }

    boolean hasTimers() {
        return !timers.isEmpty();
    }

    @Override
    public String toString() {
        return report() + " " + timers;
    }

    private Object create(ClassLoader program) {
        BiConsumer<Integer, Integer> schedule = (account, hours) -> timers.add(new Timer(hour + hours, account));
        IntSupplier inUse = () -> version;
        try {
            return program.loadClass("Ledger$State")
                    .getConstructor(BiConsumer.class, IntSupplier.class)
                    .newInstance(schedule, inUse);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the ledger can't be created", e);
        }
    }

    private void switchTo(ClassLoader program) {
        if (program.equals(state.getClass().getClassLoader())) {
            return;
        }
        Object next = create(program);
        try {
            for (Field from : state.getClass().getDeclaredFields()) {
                if (!Modifier.isTransient(from.getModifiers())) {
                    Field to = next.getClass().getDeclaredField(from.getName());
                    from.setAccessible(true);
                    to.setAccessible(true);
                    to.set(next, from.get(state));
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the ledgers have different fields", e);
        }
        state = next;
    }

    private String call(String method, Object... arguments) {
        Class<?>[] types = new Class<?>[arguments.length];
        Arrays.fill(types, int.class);
        try {
            Object result = state.getClass().getMethod(method, types).invoke(state, arguments);
            if (result instanceof Boolean isAccepted) {
                return isAccepted ? "1" : "0";
            }
            return result == null ? "OK" : result.toString();
        } catch (InvocationTargetException e) {
            return String.valueOf(e.getTargetException().getMessage());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the ledger lacks " + method, e);
        }
    }
}
