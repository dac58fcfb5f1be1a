package dev.huck.json;

import dev.huck.btree.TreeOwner;
import dev.huck.btree.stored.StoredTrees;
import dev.huck.common.StandaloneWriteContext;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the implementation of a {@linkplain Machines#of typed service} in a unit test, on the calling thread and without a node:
 *
 * <pre>{@code
 * TestService<Seats> test = TestService.of(Seats.class, new Hall());
 * test.proxy().hold(7, Duration.ofMinutes(10));
 * test.advance(Duration.ofMinutes(10));
 * assertEquals(List.of(new Released(7)), test.events(Released.class));
 * }</pre>
 *
 * <p>Arguments, results and events are encoded as in a cluster, but an undeclared exception reaches the test unchanged. The
 * service runs in its newest version, with the same random numbers in every run. A call never
 * {@linkplain CallContext#waitForChange waits}, and so returns what it would at its timeout. Not thread-safe.
 *
 * @param <T> the service's interface
 */
public final class TestService<T> {
    private static final Instant DEFAULT_START = Instant.parse("2030-01-01T00:00:00Z");
    private static final long STORE_MEMORY_BYTES = 32 << 20;

    private final Class<T> type;
    private final ServiceInterface service;
    private final ServiceMachine machine;
    private final Context context = new Context();
    private final List<Object> events = new ArrayList<>();
    private final RandomGenerator random = new Random(0);
    private long index;
    private long nanos;

    private TestService(Class<T> type, ServiceMachine machine, Instant start) {
        this.type = type;
        this.machine = machine;
        machine.setPeerProtocol(ServiceTimers.DATES_PROTOCOL);
        service = ServiceInterface.of(type);
        nanos = Duration.between(Instant.EPOCH, start).toNanos();
        machine.setVersionInUse(machine.versions().newest(), "");
        migrate();
    }

    private void migrate() {
        while (machine.executor.migrations().nextTick(false) == 0) {
            tick();
        }
        if (machine.executor.migrations().countFailed() > 0) {
            throw new AssertionError("a migration has failed on the initial state: see the log");
        }
    }

    /**
     * Starts a service with its clock at the beginning of the year 2030.
     *
     * @param service the interface
     * @param implementation the initial state, which the test may inspect; the test opens and closes a {@code DiskState} itself
     * @param <T> the interface
     * @return the running service
     * @throws dev.huck.raft.api.HuckException.StartFailed if {@link Machines#of} refuses the service
     */
    public static <T> TestService<T> of(Class<T> service, T implementation) {
        return of(service, implementation, DEFAULT_START);
    }

    /**
     * Like {@link #of(Class, Object)}, with the clock at a given time.
     *
     * @param service the interface
     * @param implementation the initial state
     * @param start the first time
     * @param <T> the interface
     * @return the running service
     */
    public static <T> TestService<T> of(Class<T> service, T implementation, Instant start) {
        return new TestService<>(service, (ServiceMachine) Machines.of(service, implementation), start);
    }

    /**
     * Runs a test with the service's tables in the store on disk that is on the path, such as {@code dev.huck:tables-rocksdb}.
     *
     * @param service the interface
     * @param implementation the initial state, which has tables
     * @param folder an empty folder for the store, such as JUnit's {@code @TempDir}
     * @param test gets the running service, whose store is closed afterwards
     * @param <T> the interface
     * @param <E> what the test throws
     * @throws E if the test does
     * @throws IOException if the store fails
     */
    public static <T, E extends Exception> void onDisk(Class<T> service, T implementation, Path folder, Test<T, E> test)
            throws E, IOException {
        ServiceMachine machine = (ServiceMachine) Machines.of(service, implementation);
        TreeOwner tables = machine.capability(TreeOwner.class)
                .orElseThrow(() -> new IllegalArgumentException("only a service with a Table can be on disk"));
        TableStoreProvider provider = Providers.choose(TableStoreProvider.class, TableStoreProvider::name, "");
        // Without room for changes in the heap, each write reads what the earlier ones have changed from the store.
        try (TableStore.Factory stores = provider.newFactory(STORE_MEMORY_BYTES);
                StoredTrees trees = StoredTrees.open(stores.open(Files.createDirectories(folder)), () -> 0)) {
            tables.useTrees(trees);
            test.run(new TestService<>(service, machine, DEFAULT_START));
        }
    }

    /**
     * The body of a test for {@link #onDisk}.
     *
     * @param <T> the service's interface
     * @param <E> what the test throws
     */
    @FunctionalInterface
    public interface Test<T, E extends Exception> {
        /**
         * Runs the test.
         *
         * @param service the running service
         * @throws E if the test does
         */
        void run(TestService<T> service) throws E;
    }

    /**
     * Returns a proxy whose calls come from the user {@code default}.
     *
     * @return the proxy, which refuses internal methods as a node does
     */
    public T proxy() {
        return proxy(Caller.NONE.user());
    }

    /**
     * Returns a proxy whose calls come from a user.
     *
     * @param user what {@link CallContext#caller} returns
     * @return the proxy
     */
    public T proxy(String user) {
        InvocationHandler handler = (proxy, method, arguments) ->
                invoke(user, proxy, method, arguments == null ? new Object[0] : arguments);
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> KotlinClass.isKotlin(method.getDeclaringClass())
                        ? KotlinCalls.invoke(handler, service.find(method) != null, proxy, method, arguments)
                        : handler.invoke(proxy, method, arguments)));
    }

    /**
     * Returns the service's time, which only {@link #advance} changes.
     *
     * @return the time
     */
    public Instant now() {
        return context.now();
    }

    /**
     * Moves the clock forward, and runs each timer that becomes due, at its own time.
     *
     * @param time zero runs only the timers that are due already
     * @throws AssertionError if a timer's call fails, which a node would only log; the clock then stays at that timer's time
     * @throws IllegalArgumentException if the time is negative
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("replicated time never goes back, so it can't advance by " + time);
        }
        long end = Math.addExact(nanos, time.toNanos());
        while (machine.nextTick() <= end) {
            nanos = Math.max(nanos, machine.nextTick());
            tick();
        }
        nanos = end;
    }

    private void tick() {
        index++;
        try {
            machine.tick(context);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (SchemaAware.TimerOutcome outcome : machine.outcomesOfLastTick()) {
            if (outcome.error() != null) {
                throw new AssertionError(
                        "a timer's call of '" + outcome.command().name() + "' has failed: " + outcome.error());
            }
        }
    }

    /**
     * Returns the events that the service has emitted so far.
     *
     * @param kind the type that {@code @Emits} names, or a subclass to get only those events; {@code byte[]} without {@code @Emits}
     * @param <E> that type
     * @return the events, oldest first
     */
    public <E> List<E> events(Class<E> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /**
     * Runs the {@link AfterRecovery} method, as a restore from a backup does.
     *
     * @throws IllegalStateException if the service has no such method
     */
    public void recover() {
        Command write = machine.afterBackup()
                .orElseThrow(() -> new IllegalStateException(type.getSimpleName() + " has no @AfterRecovery method"));
        index++;
        try {
            machine.commands().run(context, write, new StoredReply());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns the future to its caller.
    private @Nullable Object invoke(String user, Object proxy, Method method, Object[] arguments) throws Throwable {
        ServiceMethod called = service.find(method);
        if (called == null) {
            return ServiceInvocationHandler.invokeLocally(type, proxy, method, arguments);
        }
        Command command = called.toCommand(arguments);
        if (!called.isAsynchronous()) {
            return call(user, called, command);
        }
        try {
            return CompletableFuture.completedFuture(call(user, called, command));
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private @Nullable Object call(String user, ServiceMethod method, Command command) throws Throwable {
        method.check(command);
        index += method.isWrite() ? 1 : 0;
        CallEnvelope envelope = new CallEnvelope(service.callerSince() == 0 ? null : user, null, 0, command);
        StoredReply reply = new StoredReply();
        try {
            machine.commands().run(context, envelope.toCommand(), reply);
        } catch (CommandException e) {
            reply.error(String.valueOf(e.getMessage()));
        } catch (FailedWriteError e) {
            throw e.failure();
        }
        return method.fromResult(reply.toResult());
    }

    private final class Context extends StandaloneWriteContext {
        @Override
        public long index() {
            return index;
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public int ordinal() {
            return 0;
        }

        @Override
        public int version() {
            return machine.versions().newest();
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Runnable savepoint() {
            int count = events.size();
            return () -> events.subList(count, events.size()).clear();
        }

        @Override
        public boolean isAwaited(byte[] topic) {
            return false;
        }

        @Override
        public long emit(byte[] event) {
            ServiceEvents typed = service.events();
            events.add(typed == null ? event.clone() : typed.decode(event));
            return events.size();
        }
    }
}
