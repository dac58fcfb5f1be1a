package dev.huck.system.campaign;

import dev.huck.system.campaign.RecordedOperation.CommandType;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates the random commands of a cycle: most access a few keys that all clients share, and some write a fresh key
 * once.
 */
final class WorkloadGenerator {
    private static final int SHARED_KEYS = 8;

    private final String prefix;
    private final AtomicLong writes = new AtomicLong();
    private volatile boolean readsOnly;

    /** Uses keys with the given prefix, which must not exist in the cluster yet. */
    WorkloadGenerator(String prefix) {
        this.prefix = prefix;
    }

    /** A generated command that has not been sent yet. */
    record Request(CommandType kind, String key, String value) {
        Object[] words() {
            return value.isEmpty() ? new Object[] {kind, key} : new Object[] {kind, key, value};
        }
    }

    /** Returns the group that clients must select; empty for none. */
    String group() {
        return DataLayout.groupOf(prefix);
    }

    /** Stops or resumes the generation of writes. */
    void setReadsOnly(boolean readsOnly) {
        this.readsOnly = readsOnly;
    }

    Request next(Random random) {
        if (!readsOnly && random.nextInt(4) == 0) {
            long number = writes.incrementAndGet();
            return new Request(CommandType.SET, prefix + "once:" + number, "" + number);
        }
        int which = random.nextInt(SHARED_KEYS);
        boolean reads = readsOnly || random.nextBoolean();
        if (which < SHARED_KEYS / 2) {
            return request(reads ? CommandType.GET : CommandType.SET, "register:" + which);
        }
        if (which < SHARED_KEYS * 3 / 4) {
            return request(reads ? CommandType.GET : CommandType.INCR, "counter:" + which);
        }
        return request(reads ? CommandType.GET : CommandType.APPEND, "list:" + which);
    }

    private Request request(CommandType kind, String key) {
        String value = switch (kind) {
            case SET -> "" + writes.incrementAndGet();
            case APPEND -> "<" + writes.incrementAndGet() + ">";
            case GET, INCR -> "";
        };
        return new Request(kind, prefix + key, value);
    }
}
