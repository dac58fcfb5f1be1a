package dev.huck.common;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a wrapper that hides the state machine inside it. The node would not find that machine's optional interfaces, and so would
 * skip its checks, its timers or its store without a sign.
 */
public final class MachineWrappers {
    /** The state machines that the running supplier has created; null outside of a supplier. */
    private static final ThreadLocal<@Nullable List<Machine>> CREATED = new ThreadLocal<>();

    private MachineWrappers() {}

    /** Called by the constructor of a state machine that a wrapper with a command table of its own must not hide either. */
    public static void requireVisible(Machine created) {
        List<Machine> all = CREATED.get();
        if (all != null) {
            all.add(created);
        }
    }

    /**
     * Creates a state machine.
     *
     * @throws HuckException.StartFailed if it hides another one
     */
    public static Machine create(Supplier<? extends Machine> supplier) {
        List<Machine> inner = new ArrayList<>();
        Machine machine;
        CREATED.set(inner);
        try {
            machine = supplier.get();
        } finally {
            CREATED.remove();
        }
        Optional.ofNullable(machine.commands().owner()).ifPresent(inner::add);
        for (Machine each : inner) {
            if (machine.capability(each.getClass()).isEmpty()) {
                throw new HuckException.StartFailed(
                        "ERR " + machine.getClass().getName() + " hides the "
                                + each.getClass().getSimpleName()
                                + " that it wraps, whose checks, timers or store the node would skip: let the wrapper extend ForwardingMachine",
                        null);
            }
        }
        return machine;
    }
}
