package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.json.Machines;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.machine.StateMachineFault;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures a bank transfer as a method of a typed service, and as a command that is written by hand. A call goes through
 * an exactly-once session of one embedded node that does not sync its log, so neither network nor disk hides the
 * difference. The other two benchmarks measure only the state machine's thread.
 */
@State(Scope.Thread)
public class TypedCallBenchmark {
    private static final Command TRANSFER = Command.of("transfer", "anna", "ben", 30);

    /** The result of a transfer. */
    public record Receipt(long number, long left) {}

    /** The typed service. */
    public interface Bank {
        /** Moves money between two accounts. */
        @Write
        Receipt transfer(String from, String to, long amount);
    }

    private static final class Accounts implements Bank {
        private final Map<String, Long> balances = new TreeMap<>();
        private long transfers;

        @Override
        public Receipt transfer(String from, String to, long amount) {
            balances.merge(to, amount, Long::sum);
            return new Receipt(++transfers, balances.merge(from, -amount, Long::sum));
        }
    }

    private static Machine typedMachine() {
        return Machines.of(Bank.class, new Accounts());
    }

    private static Machine handwrittenMachine() {
        return Machines.json(
                new Accounts(),
                commands -> commands.write("transfer from to amount", (accounts, context, command, reply) -> {
                    Receipt receipt = accounts.transfer(command.string(0), command.string(1), command.integer(2));
                    reply.array(2);
                    reply.integer(receipt.number());
                    reply.integer(receipt.left());
                }));
    }

    private static Node open(ScratchFolder folder, Supplier<Machine> machines) {
        Options.Builder options = Options.builder().address("127.0.0.1:0").durability(Durability.LOW);
        return Node.open(options.directory(folder.folder()).build(), machines);
    }

    /** A node with the typed service, and its proxy. */
    @State(Scope.Thread)
    public static class TypedNode {
        private ScratchFolder folder;
        private Node node;
        private Bank bank;

        /** Starts the node. */
        @Setup
        public void start() throws IOException {
            folder = BenchmarkTempFolders.createEmpty();
            node = open(folder, TypedCallBenchmark::typedMachine);
            bank = node.client().as(Bank.class);
        }

        /** Stops the node. */
        @TearDown
        public void stop() throws IOException {
            node.close();
            folder.close();
        }
    }

    /** A node with the handwritten command, and its client. */
    @State(Scope.Thread)
    public static class HandwrittenNode {
        private ScratchFolder folder;
        private Node node;
        private ExactlyOnceClient client;

        /** Starts the node. */
        @Setup
        public void start() throws IOException {
            folder = BenchmarkTempFolders.createEmpty();
            node = open(folder, TypedCallBenchmark::handwrittenMachine);
            client = new ExactlyOnceClient(leader -> node.client());
        }

        /** Stops the node. */
        @TearDown
        public void stop() throws IOException {
            client.close();
            node.close();
            folder.close();
        }
    }

    private final List<byte[]> entry =
            List.of(LogEntryCodec.commands(1, 1, Collections.nCopies(SetCommandWorkload.BATCH_SIZE, TRANSFER)));
    private final StateMachineHarness typedReplica = new StateMachineHarness(typedMachine());
    private final StateMachineHarness handwrittenReplica = new StateMachineHarness(handwrittenMachine());

    /** Measures a call of the proxy. */
    @Benchmark
    public Receipt callTyped(TypedNode typed) {
        return typed.bank.transfer("anna", "ben", 30);
    }

    /** Measures the same call, encoded and decoded by hand. */
    @Benchmark
    public Receipt callByHand(HandwrittenNode handwritten) {
        Result reply = handwritten.client.send("transfer", "anna", "ben", 30);
        List<Result> numbers = ((Result.Array) reply).elements();
        return new Receipt(numbers.get(0).asLong(), numbers.get(1).asLong());
    }

    /** Measures applying the typed command. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public long applyTyped() throws StateMachineFault {
        typedReplica.apply(entry);
        return typedReplica.digest();
    }

    /** Measures applying the handwritten command. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public long applyByHand() throws StateMachineFault {
        handwrittenReplica.apply(entry);
        return handwrittenReplica.digest();
    }
}
