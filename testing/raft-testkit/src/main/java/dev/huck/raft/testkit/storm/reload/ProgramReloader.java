package dev.huck.raft.testkit.storm.reload;

import dev.huck.raft.api.Machine;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.function.Supplier;

/** Creates suppliers of a user's state machine, each with its own copy of the user's classes. */
public final class ProgramReloader {
    private final Supplier<? extends Machine> machines;
    private final ProgramClasses program;
    private final IdentityHashMap<Object, LambdaSite> sites = new IdentityHashMap<>();

    public ProgramReloader(Supplier<? extends Machine> machines) throws ClassNotFoundException {
        Class<?> type = machines.getClass();
        this.machines = machines;
        this.program = new ProgramClasses(LambdaSite.isLambda(type) ? LambdaSite.host(type) : type);
    }

    /**
     * Returns a supplier whose state machines are of newly loaded classes.
     *
     * @throws ReflectiveOperationException if the supplier can't be copied; the message says why
     */
    public Supplier<Machine> reload(JvmVariation variation) throws ReflectiveOperationException {
        Supplier<?> copy =
                (Supplier<?>) Objects.requireNonNull(new ObjectCopier(program, variation, sites).copy(machines));
        return () -> (Machine) copy.get();
    }
}
