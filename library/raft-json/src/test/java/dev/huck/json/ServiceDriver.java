package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.btree.TreeOwner;
import dev.huck.common.StandaloneWriteContext;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.WriteHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** Applies logged commands to a typed service, with the time, the version and the peer protocol that a test chooses. */
final class ServiceDriver extends StandaloneWriteContext {
    final ServiceMachine machine;
    final StoreKind.@Nullable Disk disk;
    final List<String> events = new ArrayList<>();
    long nanos;
    private int version;

    <T> ServiceDriver(Class<T> service, T implementation) {
        this(service, implementation, null);
    }

    <T> ServiceDriver(Class<T> service, T implementation, StoreKind.@Nullable Disk disk) {
        this.disk = disk;
        machine = (ServiceMachine) Machines.of(service, implementation);
        if (disk != null && machine instanceof TreeOwner tables) {
            tables.useTrees(disk.trees);
        }
        machine.setPeerProtocol(ServiceCommands.KEYS_PROTOCOL);
        useVersion(machine.versions().oldest());
    }

    static void assertFails(Class<? extends Throwable> type, String part, Executable code) {
        String message = String.valueOf(assertThrows(type, code).getMessage());
        assertTrue(message.contains(part), message);
    }

    void useVersion(int inUse) {
        version = inUse;
        machine.setVersionInUse(inUse, "");
    }

    /** Returns the text of the reply. */
    String apply(String name, Object... arguments) {
        StoredReply reply = new StoredReply();
        Applier applier = (Applier) Proxy.newProxyInstance(
                Applier.class.getClassLoader(), new Class<?>[] {Applier.class}, (proxy, method, given) -> {
                    if (method.getName().equals("caller")) {
                        return Caller.NONE;
                    }
                    if (given[0] instanceof ReadHandler read) {
                        read.run(this, (Command) given[1], reply);
                    } else {
                        ((WriteHandler) given[0]).run(this, (Command) given[1], reply);
                    }
                    return null;
                });
        machine.command(applier, Command.of(name, arguments));
        return new String(reply.value(), StandardCharsets.UTF_8);
    }

    static byte[] bytesOf(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    ServiceDriver restore(Snapshot snapshot) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytesOf(snapshot)));
        machine.restore(in);
        assertEquals(-1, in.read());
        return this;
    }

    Map<String, Long> checksum() {
        return StateChecksum.of(machine.comparableState().orElseThrow()).values();
    }

    long metric(String name) {
        Metric metric = machine.measurements().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        return (long) metric.samples().get(0).value();
    }

    /** Returns why this program may not follow another one; empty if it may. */
    String conflictsWith(ServiceDriver earlier) {
        return String.join(" ", machine.conflictsWith(earlier.machine.schema(), false));
    }

    @Override
    public long emit(byte[] event) {
        events.add(new String(event, StandardCharsets.UTF_8));
        return events.size();
    }

    @Override
    public long index() {
        return 1;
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
        return version;
    }

    @Override
    public RandomGenerator random() {
        return new Random(0);
    }
}
