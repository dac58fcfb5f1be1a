package dev.huck.runtime.memory;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemoryAccount;
import java.util.Map;

/** A replica whose history shrinks as soon as it is asked to. */
final class FakeReplica implements MemoryAccounts.Replica {
    private final String group;
    private final Machine machine;
    long historyBytes;
    long snapshotBytes;

    FakeReplica(String group, Machine machine, long historyBytes) {
        this.group = group;
        this.machine = machine;
        this.historyBytes = historyBytes;
    }

    @Override
    public String group() {
        return group;
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public Map<String, Long> memoryByKind() {
        return Map.of(MemoryAccount.HISTORY, historyBytes, MemoryAccount.SNAPSHOT, snapshotBytes);
    }

    @Override
    public void trimHistory(long bytes) {
        historyBytes = bytes;
    }
}
