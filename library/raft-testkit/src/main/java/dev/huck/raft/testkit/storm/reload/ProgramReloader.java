package dev.huck.raft.testkit.storm.reload;

import dev.huck.raft.api.Machine;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Creates suppliers of a user's state machine, each with its own copy of the user's classes. */
public final class ProgramReloader {
    private final Supplier<? extends Machine> machines;
    private final ProgramClasses program;
    private final IdentityHashMap<Object, LambdaSite> sites = new IdentityHashMap<>();
    private final Set<String> uncopiedFields = new TreeSet<>();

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
        ObjectCopier copier = new ObjectCopier(program, variation, sites, uncopiedFields);
        Supplier<?> copy = (Supplier<?>) Objects.requireNonNull(copier.copy(machines));
        return () -> (Machine) copy.get();
    }

    /** Returns the fields that are null in the reloaded suppliers, because their values can't be copied. */
    public List<String> uncopiedFields() {
        return List.copyOf(uncopiedFields);
    }
}
