package dev.huck.bench.peers;

import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A Huck node embedded as the README shows, with default options except for the log store, the durability and the election timeout. */
final class BenchmarkedHuckNode implements BenchmarkedRaftNode {
    static final String DURABILITY = "durability";

    /** The setting with which commands are the calls of a typed service. */
    static final Map<String, String> TYPED = Map.of("calls", "typed");

    private final int members;
    private final Node node;
    private final Client client;
    private final @Nullable TypedCounter proxy;

    BenchmarkedHuckNode(String backend, BenchmarkedNodeConfig config, ReplicatedCounter sum) {
        members = config.ports().size();
        Options.Builder options = Options.builder()
                .directory(config.folder())
                .address(config.address())
                .backend(backend)
                .electionTimeoutMin(Duration.ofSeconds(AlternatingRunner.MAX_PAUSE_SECONDS))
                .electionTimeoutMax(Duration.ofSeconds(AlternatingRunner.MAX_PAUSE_SECONDS + 1))
                .durability(Durability.valueOf(
                        config.setup().setting(DURABILITY, "high").toUpperCase(Locale.ROOT)));
        if (config.number() > 0) {
            options.join(config.addresses().get(0));
        }
        boolean isTyped = config.setup().settings().entrySet().containsAll(TYPED.entrySet());
        node = Node.open(options.build(), () -> isTyped ? TypedCounter.machine(sum) : new CounterStateMachine(sum));
        client = node.client();
        proxy = isTyped ? client.as(TypedCounter.class) : null;
    }

    @Override
    public boolean isLeader() {
        NodeStatus status = node.status();
        return status.role() == Role.LEADER
                && status.members().stream().filter(MemberInfo::voter).count() == members;
    }

    @Override
    public void submit(byte[] command, CommandCallback answer) {
        if (proxy != null) {
            proxy.add(command)
                    .whenComplete((sum, failure) -> answer.onComplete(failure == null ? null : failure.toString()));
            return;
        }
        client.send("add", command)
                .thenAccept(result -> answer.onComplete(result instanceof Result.Error error ? error.message() : null));
    }

    private record CounterStateMachine(ReplicatedCounter sum) implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            applier.write(context -> sum.add(command.buffer(0)), Reply::integer);
        }

        @Override
        public Snapshot snapshot() {
            long captured = sum.get();
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            sum.set(in.readLong());
        }
    }
}
