package dev.huck.runtime.program;

import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.DroppedTickHandler;
import dev.huck.raft.api.LeaseAware;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.RecreationAware;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimerOutcomes;
import dev.huck.raft.api.UnescapedErrors;
import dev.huck.raft.api.VersionAware;
import dev.huck.raft.api.internal.ProtocolAware;
import dev.huck.raft.api.internal.SnapshotWithTimers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deals with wrappers that hide a part of the state machine inside them. A wrapper that was written for a released
 * {@link Machine} does not pass {@link Machine#capability} on, but its {@linkplain CommandTable#owner command table} still names
 * that state machine.
 *
 * <p>Behind such a wrapper, the node uses only the schema and the timers' outcomes, which merely check the program,
 * and passes on the peer protocol, which changes nothing beside a released engine. The other
 * capabilities would change the state or the replies that the same program has with a released engine.
 */
public final class MachineWrappers {
    private static final List<Class<?>> UNUSED_IF_HIDDEN = List.of(
            DiskState.class,
            DroppedTickHandler.class,
            LeaseAware.class,
            RecreationAware.class,
            UnescapedErrors.class,
            VersionAware.class);

    private MachineWrappers() {}

    /** Returns the state machine that a wrapper hides; empty if there is no wrapper, or if it passes capabilities on. */
    private static Optional<Machine> hidden(Machine machine) {
        return Optional.ofNullable(machine.commands().owner())
                .filter(owner -> machine.capability(owner.getClass()).isEmpty());
    }

    private static <T> Optional<T> findEvenIfHidden(Machine machine, Class<T> type) {
        return machine.capability(type).or(() -> hidden(machine).flatMap(owner -> owner.capability(type)));
    }

    static Optional<ProtocolAware> protocol(Machine machine) {
        return findEvenIfHidden(machine, ProtocolAware.class);
    }

    static Optional<SchemaAware> schema(Machine machine) {
        return findEvenIfHidden(machine, SchemaAware.class);
    }

    /**
     * Returns the outcomes to record and compare after a tick. A released engine saw neither the schema nor the timers of a
     * wrapped service, so a timer that failed there would seem to have succeeded. The timers of a wrapped service therefore count
     * only in the entries for which a schema is recorded.
     */
    public static Optional<TimerOutcomes> timers(Machine machine, String recordedSchema) {
        return findEvenIfHidden(machine, TimerOutcomes.class)
                .filter(timers -> !recordedSchema.isEmpty()
                        || !isWrapped(machine, timers)
                        || schema(machine).isEmpty());
    }

    /** Whether a snapshot may be a {@link SnapshotWithTimers}, which a wrapper hides if it adds data of its own. */
    public static boolean mayHaveTimers(Machine machine, Snapshot snapshot) {
        return snapshot instanceof SnapshotWithTimers
                || (machine.capability(DiskState.class)
                                .filter(store -> isWrapped(machine, store))
                                .isPresent()
                        && machine.capability(TimerOutcomes.class).isPresent());
    }

    @SuppressWarnings("ReferenceEquality") // A wrapper may pass equals on.
    private static boolean isWrapped(Machine machine, Object capability) {
        return capability != machine;
    }

    /** Returns the sentences, without their subject, that say what a wrapper hides; empty if it hides nothing. */
    public static Optional<String> describeLoss(Machine machine) {
        return hidden(machine).map(owner -> {
            String lost = Stream.concat(
                            UNUSED_IF_HIDDEN.stream()
                                    .filter(type -> owner.capability(type).isPresent()
                                            && machine.capability(type).isEmpty())
                                    .map(Class::getSimpleName),
                            Stream.of(
                                    "any method of Machine that the wrapper does not pass on, such as comparableState"))
                    .collect(Collectors.joining(", or "));
            return "wraps a " + owner.getClass().getSimpleName() + " in "
                    + machine.getClass().getName() + ", so the node can't use " + lost
                    + ": let the wrapper extend ForwardingMachine.";
        });
    }
}
