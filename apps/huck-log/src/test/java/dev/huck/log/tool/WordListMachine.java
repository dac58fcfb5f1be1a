package dev.huck.log.tool;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A state machine for tests that stores words in the order in which they were added. */
final class WordListMachine implements Machine {
    private final List<String> words = new ArrayList<>();

    @Override
    public void command(Applier applier, Command command) {
        switch (command.name()) {
            case "add" ->
                applier.write(
                        context -> {
                            words.add(command.string(0));
                            return (long) words.size();
                        },
                        Reply::integer);
            case "all" -> applier.read(context -> String.join(" ", words), Reply::text);
            default -> throw CommandException.unknown(command);
        }
    }

    @Override
    public Snapshot snapshot() {
        List<String> captured = List.copyOf(words);
        return out -> {
            out.writeInt(captured.size());
            for (String word : captured) {
                out.writeUTF(word);
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            words.add(in.readUTF());
        }
    }
}
