package dev.huck.json;

import java.io.DataInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads the rows of a {@link Table} from a snapshot, without the classes of its service. {@code huck-log table} prints them. */
public final class TableDump {
    private TableDump() {}

    /**
     * Passes on each row as a line of JSON, such as {@code {"key":7,"row":{"name":"anna"}}}, in the order of the keys.
     *
     * @param state what {@link dev.huck.raft.api.NodeDirectory#readState} provides
     * @param table the name of the table's field, or its {@linkplain dev.huck.raft.api.Formerly former} name
     * @param lines receives the lines, without their ends
     * @throws IOException if the snapshot lacks the table; the message names the tables that it has
     */
    public static void read(DataInput state, String table, Consumer<String> lines) throws IOException {
        DataInput data = TimerStorage.split(state, new Transaction()).rest();
        if (data.readInt() != TableSnapshot.MARKER) {
            throw new IOException("the snapshot has no tables");
        }
        TableSnapshotReader snapshot = new TableSnapshotReader(data);
        List<String> others = new ArrayList<>();
        for (var tree = snapshot.nextTree(); tree != null; tree = snapshot.nextTree()) {
            ServiceSchema.Stored stored = tree.description();
            if (stored.kind() != ServiceSchema.Stored.Kind.TABLE) {
                break;
            } else if (stored.name().equals(table)) {
                snapshot.readEntries((key, row) ->
                        lines.accept("{\"key\":" + text(snapshot.layout(true).toJson(stored.keyType(), key, false))
                                + ",\"row\":" + text(snapshot.layout(false).toJson(stored.type(), row, false)) + "}"));
                return;
            }
            others.add(stored.name());
            snapshot.readEntries((key, row) -> {});
        }
        throw new IOException("the snapshot has no table " + table + ", but only " + String.join(", ", others));
    }

    private static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8);
    }
}
