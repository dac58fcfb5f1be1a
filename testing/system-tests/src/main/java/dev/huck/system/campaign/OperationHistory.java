package dev.huck.system.campaign;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The operations of all clients in one cycle. Thread-safe. */
public final class OperationHistory {
    private final Queue<RecordedOperation> calls = new ConcurrentLinkedQueue<>();

    public void add(RecordedOperation call) {
        calls.add(call);
    }

    public List<RecordedOperation> calls() {
        return List.copyOf(calls);
    }

    /**
     * Returns the earliest acknowledgement time of a write that was sent at or after {@code nanos}, to a key with the
     * prefix; {@link Long#MAX_VALUE} if there is none yet.
     */
    public long firstWriteSince(long nanos, String prefix) {
        return calls.stream()
                .filter(call -> call.isAcknowledgedWrite() && call.called() - nanos >= 0)
                .filter(call -> call.key().startsWith(prefix))
                .mapToLong(RecordedOperation::returned)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the longest interval after {@code nanos} without an acknowledged write, in nanoseconds. */
    public long longestGapSince(long nanos) {
        long longest = 0;
        long before = nanos;
        long[] returns = calls.stream()
                .filter(call -> call.isAcknowledgedWrite() && call.returned() - nanos > 0)
                .mapToLong(RecordedOperation::returned)
                .sorted()
                .toArray();
        for (long at : returns) {
            longest = Math.max(longest, at - before);
            before = at;
        }
        return longest;
    }

    public void write(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, calls.stream().map(RecordedOperation::toString).toList());
    }

    public static List<RecordedOperation> read(Path file) throws IOException {
        return Files.readAllLines(file).stream().map(RecordedOperation::parse).toList();
    }
}
