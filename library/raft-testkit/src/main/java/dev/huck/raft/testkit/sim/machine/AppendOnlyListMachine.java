package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** A state machine of append-only lists: the simplest data whose history reveals the order of all operations. */
public final class AppendOnlyListMachine implements Machine {
    private static final int LISTS = 5;

    private final Map<String, StringBuilder> lists = new TreeMap<>();

    /** Creates a random command that reads a list or appends a unique element. */
    public static Command command(RandomGenerator random) {
        String list = "l" + random.nextInt(LISTS);
        return random.nextInt(3) == 0
                ? Command.of("see", list)
                : Command.of("put", list, Long.toHexString(random.nextLong()));
    }

    @Override
    public void command(Applier applier, Command command) {
        switch (command.name()) {
            case "put" ->
                applier.write(
                        context -> {
                            StringBuilder list = lists.computeIfAbsent(command.string(0), name -> new StringBuilder());
                            list.append(list.isEmpty() ? "" : " ").append(command.string(1));
                            // Nodes compare the results of writes. The results are short, but together they describe
                            // the whole list.
                            return List.of(list.length(), command.string(1));
                        },
                        (reply, grown) -> reply.integer((int) grown.get(0)));
            case "see" ->
                applier.read(
                        context -> {
                            StringBuilder list = lists.get(command.string(0));
                            return list == null ? "" : list.toString();
                        },
                        Reply::simple);
            default -> throw CommandException.unknown(command);
        }
    }

    @Override
    public Snapshot snapshot() {
        Map<String, String> captured = new TreeMap<>();
        lists.forEach((name, list) -> captured.put(name, list.toString()));
        return out -> {
            out.writeInt(captured.size());
            for (Map.Entry<String, String> each : captured.entrySet()) {
                out.writeUTF(each.getKey());
                out.writeUTF(each.getValue());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            lists.put(in.readUTF(), new StringBuilder(in.readUTF()));
        }
    }
}
