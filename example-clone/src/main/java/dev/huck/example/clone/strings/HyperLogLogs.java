package dev.huck.example.clone.strings;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import org.jspecify.annotations.Nullable;

/**
 * {@code PFADD}, {@code PFCOUNT} and {@code PFMERGE}, which estimate the number of distinct elements; see
 * {@link Registers}.
 */
public final class HyperLogLogs {
    private final Database database;

    public HyperLogLogs(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("hyperloglog", "@hyperloglog");
        table.write(
                "pfadd", atLeast(1), this::add, spec -> spec.keys(KeySpec.at(1).access("RW", "insert"))
                        .flags("denyoom", "fast")
                        .help("Adds elements to a HyperLogLog.", "key", "[element ...]"));
        table.read("pfcount", atLeast(1), this::count, spec -> spec.keys(
                        KeySpec.range(1, -1, 1).access("RW", "access"))
                .help("Estimates how many different elements were added to any of these.", "key ..."));
        table.write("pfmerge", atLeast(1), this::merge, spec -> spec.keys(
                        KeySpec.at(1).access("RW", "access", "insert"),
                        KeySpec.range(2, -1, 1).access("RO", "access"))
                .flags("denyoom")
                .help("Adds HyperLogLogs to another one.", "destkey", "[sourcekey ...]"));
    }

    private void add(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        Value old = database.find(context, key);
        Registers registers = Registers.of(old == null ? null : old.content(Value.Kind.STRING));
        boolean isChanged = old == null;
        for (int i = 1; i < command.count(); i++) {
            isChanged |= registers.add(command.bytes(i));
        }
        if (isChanged) {
            set(context, key, old, registers);
        }
        reply.integer(isChanged ? 1 : 0);
    }

    private void set(WriteContext context, byte[] key, @Nullable Value old, Registers registers) {
        byte[] string = registers.encode();
        database.set(context, key, old == null ? Value.plain(string) : old.withContent(string));
    }

    private void count(ReadContext context, Command command, Reply reply) {
        reply.integer(union(context, command).estimate());
    }

    private Registers union(ReadContext context, Command command) {
        Registers all = Registers.of(null);
        for (int i = 0; i < command.count(); i++) {
            byte[] string = database.string(context, command.bytes(i));
            if (string != null) {
                all.merge(string);
            }
        }
        return all;
    }

    private void merge(WriteContext context, Command command, Reply reply) {
        Registers union = union(context, command);
        byte[] key = command.bytes(0);
        set(context, key, database.find(context, key), union);
        reply.ok();
    }
}
