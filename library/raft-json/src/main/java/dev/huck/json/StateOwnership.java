package dev.huck.json;

import dev.huck.raft.api.HuckException;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which objects are the state of a machine. A second machine with the same object would apply the log to data
 * that has it already. Thread-safe.
 */
final class StateOwnership {
    private static final Set<IdentityKey> OWNED = ConcurrentHashMap.newKeySet();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private StateOwnership() {}

    /**
     * Gives an object to a machine.
     *
     * @throws HuckException.StartFailed if another machine has the object
     */
    static void acquire(Object state) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            OWNED.remove(gone);
        }
        if (!OWNED.add(new IdentityKey(state))) {
            String name = state.getClass().getSimpleName();
            throw new HuckException.StartFailed(
                    "ERR this " + name + " is already the state of another machine, but each group and each restore"
                            + " needs an object of its own: call new " + name
                            + "(...) inside the supplier. With Spring,"
                            + " do not pass a singleton bean: pass its dependencies to that constructor, and inject"
                            + " client.as(...) where the application needs the service",
                    null);
        }
    }

    /** Allows another machine to take an object. */
    static void release(Object state) {
        OWNED.remove(new IdentityKey(state));
    }

    /** Compares by identity, because equal states are common, and a state's hash code may change. */
    private static final class IdentityKey extends WeakReference<Object> {
        private final int hash;

        IdentityKey(Object state) {
            super(state, COLLECTED);
            hash = System.identityHashCode(state);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object state = get();
            return other == this || (other instanceof IdentityKey key && state != null && key.refersTo(state));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
