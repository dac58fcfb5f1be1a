package dev.huck.guide;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Counts the views of each page, in shards. */
final class PageViews implements Machine, Sharding {
    private final Map<String, Long> views = new TreeMap<>();

    private final CommandTable commands = CommandTable.builder()
            .write("view", arity(1), this::view, spec -> spec.keys(1, 1, 1))
            .read("views", atLeast(1), this::views, spec -> spec.keys(1, -1, 1).tips("request_policy:multi_shard"))
            .read(
                    "pages",
                    arity(0),
                    this::pages,
                    spec -> spec.tips("request_policy:all_shards", "response_policy:agg_sum"))
            .write("share", arity(0), (context, command, reply) -> reply.ok(), spec -> spec.flags("internal"))
            .build();

    void view(WriteContext context, Command command, Reply reply) {
        reply.integer(views.merge(command.string(0), 1L, Long::sum));
    }

    void views(ReadContext context, Command command, Reply reply) {
        reply.array(command.count());
        for (int i = 0; i < command.count(); i++) {
            reply.integer(views.getOrDefault(command.string(i), 0L));
        }
    }

    void pages(ReadContext context, Command command, Reply reply) {
        reply.integer(views.size());
    }

    @Override
    public Sharding sharding() {
        return this;
    }

    @Override
    public boolean hasKeys() {
        return !views.isEmpty();
    }

    @Override
    public boolean isShared(Command command) {
        return false;
    }

    @Override
    public boolean changesSharedState(Command command) {
        return false;
    }

    /** A shard serves clients once it has run this write, even if nothing is shared. */
    @Override
    public Command sharedState(int shard, int shards, int shardsPerNode) {
        return Command.of("share");
    }

    /** Refuses nothing, because each command uses only its declared keys. */
    @Override
    public void check(Command command) {}

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Long> captured = new TreeMap<>(views);
        return out -> {
            out.writeInt(captured.size());
            for (Map.Entry<String, Long> page : captured.entrySet()) {
                out.writeUTF(page.getKey());
                out.writeLong(page.getValue());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            views.put(in.readUTF(), in.readLong());
        }
    }
}
