package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInput;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ForwardingMachineTest {
    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(boolean.class, true),
            Map.entry(int.class, 7),
            Map.entry(long.class, 8L),
            Map.entry(String.class, "text"),
            Map.entry(Class.class, Runnable.class),
            Map.entry(Optional.class, Optional.of("value")),
            Map.entry(List.class, List.of("element")),
            Map.entry(Map.class, Map.of("key", "value")),
            Map.entry(Command.class, Command.of("get")),
            Map.entry(CommandTable.class, CommandTable.builder().build()),
            Map.entry(VersionRange.class, new VersionRange(2, 3)));

    private static class Wrapper extends ForwardingMachine {
        Wrapper(Machine delegate) {
            super(delegate);
        }
    }

    private static class Empty implements Machine {
        @Override
        public void command(Applier applier, Command command) {}

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    private static final class Numbered extends Empty implements RecreationAware, UnescapedErrors {
        @Override
        public Command afterRecreation() {
            return Command.of("inner");
        }

        @Override
        public boolean isSentUnescaped(String error) {
            return true;
        }
    }

    private static final class RenumberingWrapper extends Wrapper implements RecreationAware {
        RenumberingWrapper(Machine delegate) {
            super(delegate);
        }

        @Override
        public Command afterRecreation() {
            return Command.of("outer");
        }
    }

    /** Leaves out {@code nextTick()}, which is passed on as the other method of that name. */
    static Stream<Method> methodsOfMachine() {
        return Arrays.stream(Machine.class.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !method.getName().equals("nextTick") || method.getParameterCount() == 1);
    }

    private static @Nullable Object sampleOf(Class<?> type) {
        return SAMPLES.containsKey(type) || !type.isInterface()
                ? SAMPLES.get(type)
                : Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> method.getName().equals("equals")
                                ? System.identityHashCode(proxy) == System.identityHashCode(arguments[0])
                                : "a sample");
    }

    @ParameterizedTest
    @MethodSource("methodsOfMachine")
    void everyMethodIsPassedOnWithItsArgumentsAndItsResult(Method method) throws Exception {
        @Nullable
        Object[] arguments = Arrays.stream(method.getParameterTypes())
                .map(ForwardingMachineTest::sampleOf)
                .toArray();
        Object result = sampleOf(method.getReturnType());
        List<Method> called = new ArrayList<>();
        Machine inner = (Machine) Proxy.newProxyInstance(
                Machine.class.getClassLoader(), new Class<?>[] {Machine.class}, (proxy, which, passed) -> {
                    called.add(which);
                    assertArrayEquals(arguments, passed == null ? new Object[0] : passed);
                    return result;
                });

        assertEquals(result, method.invoke(new Wrapper(inner), arguments));
        assertEquals(List.of(method), called);
    }

    @Test
    void outermostMachineWithACapabilityProvidesIt() {
        Numbered inner = new Numbered();
        Machine nested = new Wrapper(new RenumberingWrapper(new Wrapper(inner)));

        assertEquals(
                "outer",
                nested.capability(RecreationAware.class)
                        .orElseThrow()
                        .afterRecreation()
                        .name());
        assertSame(inner, nested.capability(UnescapedErrors.class).orElseThrow());
        assertSame(inner, nested.capability(Numbered.class).orElseThrow());
        assertTrue(nested.capability(DiskState.class).isEmpty());
    }

    private static Machine dueAtTimeOfDay(long deadline) {
        return new Empty() {
            @Override
            public long nextTick(long leadNanos) {
                return deadline + leadNanos;
            }
        };
    }

    private static Machine dueAt(long deadline) {
        return new Empty() {
            @Override
            public long nextTick() {
                return deadline;
            }
        };
    }

    private static Machine alsoDueAt(long deadline, Machine inner) {
        return new Wrapper(inner) {
            @Override
            public long nextTick() {
                return Math.min(deadline, super.nextTick());
            }
        };
    }

    private static Machine alsoDueAtTimeOfDay(long deadline, Machine inner) {
        return new Wrapper(inner) {
            @Override
            public long nextTick(long leadNanos) {
                return Math.min(deadline + leadNanos, super.nextTick(leadNanos));
            }
        };
    }

    @Test
    void wrapperAndWrappedMachineMayEachOverrideEitherNextTick() {
        assertEquals(50, alsoDueAt(50, dueAtTimeOfDay(100)).nextTick(5));
        assertEquals(105, alsoDueAt(200, dueAtTimeOfDay(100)).nextTick(5));
        assertEquals(100, alsoDueAt(200, dueAt(100)).nextTick(5));
        assertEquals(55, alsoDueAtTimeOfDay(50, dueAt(100)).nextTick(5));
        assertEquals(100, alsoDueAtTimeOfDay(200, dueAt(100)).nextTick(5));
        assertEquals(
                105,
                alsoDueAtTimeOfDay(200, alsoDueAt(300, dueAtTimeOfDay(100))).nextTick(5));
    }

    @Test
    void leadOfAnEarlierCallIsForgotten() {
        Machine wrapper = new Wrapper(dueAtTimeOfDay(100));
        assertEquals(105, wrapper.nextTick(5));
        assertEquals(100, wrapper.nextTick());
    }
}
