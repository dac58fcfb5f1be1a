package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
@Timeout(60)
class WrappedServiceTest {
    @TempDir
    private Path folder;

    interface Payments {
        @Write
        void pay(int from, int to);

        @Write
        void remind();

        @Write
        void onReminder();

        @Read
        List<String> all();
    }

    interface SwappedPayments {
        @Write
        void pay(int to, int from);

        @Write
        void remind();

        @Write
        void onReminder();

        @Read
        List<String> all();
    }

    static class Ledger implements Payments, SwappedPayments {
        final List<String> lines = new ArrayList<>();
        transient boolean failsReminders;

        @Override
        public void pay(int from, int to) {
            lines.add(from + ">" + to);
        }

        @Override
        public void remind() {
            CallContext.schedule(Payments.class, Duration.ofMillis(1), Payments::onReminder);
        }

        @Override
        public void onReminder() {
            lines.add("reminded");
            if (failsReminders) {
                throw new CommandException("ERR no address");
            }
        }

        @Override
        public List<String> all() {
            return List.copyOf(lines);
        }
    }

    private static class Forwarding extends ForwardingMachine {
        Forwarding(Machine delegate) {
            super(delegate);
        }
    }

    /** A wrapper that does not pass on {@link Machine#capability}. */
    private record HandWritten(Machine inner, CommandTable commands) implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            inner.command(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return inner.snapshot();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            inner.restore(in);
        }

        @Override
        public long nextTick(long leadNanos) {
            return inner.nextTick(leadNanos);
        }

        @Override
        public void tick(WriteContext context) throws IOException {
            inner.tick(context);
        }
    }

    /** Returns a program that always replays its log, because it takes no snapshot when it stops. */
    private static Machine wrap(Machine service) {
        return new Forwarding(replaying(service));
    }

    private static Machine replaying(Machine service) {
        return new Forwarding(service) {
            @Override
            public boolean isReplayVerified() {
                return false;
            }
        };
    }

    private static Machine payments(boolean failsReminders) {
        Ledger ledger = new Ledger();
        ledger.failsReminders = failsReminders;
        return Machines.of(Payments.class, ledger);
    }

    private Node open(Supplier<Machine> program) {
        return Node.open(folder.resolve("node"), "127.0.0.1:0", program);
    }

    /** A node keeps a copy of the schema once the cluster has recorded it. */
    private void awaitRecordedSchema() {
        while (!Files.exists(folder.resolve("node/node.schema"))) {
            Thread.yield();
        }
    }

    private void payAndRemind(Supplier<Machine> program, boolean hasSchema) {
        try (Node node = open(program);
                Client client = node.client()) {
            if (hasSchema) {
                awaitRecordedSchema();
            }
            Payments payments = client.as(Payments.class);
            payments.pay(1, 2);
            payments.remind();
            while (!payments.all().contains("reminded")) {
                Thread.yield();
            }
        }
    }

    private void assertRefused(Supplier<Machine> program, String reason) {
        String message = String.valueOf(assertThrows(HuckException.class, () -> {
                    try (Node node = open(program)) {
                        node.awaitClose();
                    }
                })
                .getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void swappedParametersAndChangedTimersAreRefusedBehindAWrapper() {
        payAndRemind(() -> wrap(payments(false)), true);
        assertRefused(() -> wrap(Machines.of(SwappedPayments.class, new Ledger())), "pay");
        assertRefused(() -> wrap(payments(true)), "no address");
    }

    @Test
    void wrapperThatHidesItsMachineIsRefused() {
        Machine service = payments(false);
        String advice = "let the wrapper extend ForwardingMachine";
        assertRefused(() -> new HandWritten(service, service.commands()), advice);
        assertRefused(() -> new Forwarding(new HandWritten(new Forwarding(service), service.commands())), advice);
        assertRefused(() -> new HandWritten(payments(false), CommandTable.EMPTY), advice);
    }

    /** The first program looks to this engine as any wrapper has looked to those before 1.0. */
    @Test
    void timerThatHasFailedUnseenDoesNotStopTheReplay() {
        payAndRemind(
                () -> new Forwarding(replaying(payments(true))) {
                    @Override
                    public <T> Optional<T> capability(Class<T> type) {
                        return type == SchemaAware.class ? Optional.empty() : super.capability(type);
                    }
                },
                false);
        try (Node node = open(() -> wrap(payments(true)));
                Client client = node.client()) {
            assertEquals(List.of("1>2", "reminded"), client.as(Payments.class).all());
        }
    }

    /** Puts a number in front of the service's snapshot. */
    private static final class Prefixing extends ForwardingMachine {
        private static final int PREFIX = 0x0badcafe;

        Prefixing(Machine delegate) {
            super(delegate);
        }

        @Override
        public Snapshot snapshot() {
            Snapshot inner = super.snapshot();
            return out -> {
                out.writeInt(PREFIX);
                inner.writeTo(out);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            if (in.readInt() != PREFIX) {
                throw new IOException("the wrapper has not written this snapshot");
            }
            super.restore(in);
        }
    }

    @Test
    void wrappedStoreIsOpenedAndItsBackupIsRestoredThroughTheWrapper() throws Exception {
        Supplier<Machine> program =
                () -> new Prefixing(Machines.of(DiskServiceTest.Sum.class, new DiskServiceTest.FileSum()));
        Path backup = folder.resolve("backup");
        try (Node node = open(program);
                Client client = node.client()) {
            assertEquals(5, client.as(DiskServiceTest.Sum.class).add(5));
            Result taken = client.send("RAFT", "SNAPSHOT", "NOW")
                    .toCompletableFuture()
                    .join()
                    .orThrow();
            String id = ((Result.Array) taken).elements().get(1).asString();
            Files.copy(
                    Path.of(client.send("RAFT", "SNAPSHOT", "FILE", id)
                            .toCompletableFuture()
                            .join()
                            .asString()),
                    backup);
        }
        Options restoring = Options.builder()
                .directory(folder.resolve("restored"))
                .address("127.0.0.1:0")
                .restore(backup)
                .build();
        try (Node node = Node.open(restoring, program);
                Client client = node.client()) {
            assertEquals(7, client.as(DiskServiceTest.Sum.class).add(2));
        }
    }
}
