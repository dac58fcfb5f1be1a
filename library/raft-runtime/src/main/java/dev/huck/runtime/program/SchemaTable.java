package dev.huck.runtime.program;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.SchemaAware;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.SchemaAnnouncement;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicated {@linkplain SchemaAware schemas}: the one that all members ran last, and those that members have
 * announced since. A program without a schema has the empty one. State machine thread only.
 */
public final class SchemaTable {
    /** The first byte of this table in a snapshot. An empty table is left out. */
    public static final byte FORMAT = 6;

    private static final int MIN_PROTOCOL = 5;
    private static final int MAX_SCHEMA_BYTES = 64 << 20;

    private String recorded = "";
    /** The schemas that differ from the recorded one, by the member's store id. */
    private final SortedMap<Long, String> announced = new TreeMap<>();

    private List<Long> members = List.of();

    /** Returns the schema of a state machine; empty if it has none. */
    public static String schemaOf(Machine machine) {
        return SchemaAware.of(machine).schema();
    }

    public static boolean hasSchema(Machine machine) {
        return !schemaOf(machine).isEmpty();
    }

    /** See {@link SchemaAware#isUnknownAddition}; false if there is no schema. */
    public static boolean isUnknownAddition(Machine machine, Command write, String recorded) {
        return !recorded.isEmpty() && SchemaAware.of(machine).isUnknownAddition(write, recorded);
    }

    /** Throws {@link IncompatibleProgramException} if a state machine contradicts a recorded schema. */
    public static void check(Machine machine, String recorded, boolean hasOtherMembers) {
        SchemaAware described = SchemaAware.of(machine);
        if (!recorded.isEmpty() && !recorded.equals(described.schema())) {
            List<String> conflicts = described.conflictsWith(recorded, hasOtherMembers);
            if (!conflicts.isEmpty()) {
                throw IncompatibleProgramException.conflicts(conflicts);
            }
        }
    }

    /** Returns the schema that all members ran last. */
    public String recorded() {
        return recorded;
    }

    public boolean isEmpty() {
        return recorded.isEmpty() && announced.isEmpty();
    }

    /** Whether a member has yet to announce a schema, and may do so now. */
    public boolean needsAnnouncement(long member, String schema) {
        return members.contains(member)
                && !announced.getOrDefault(member, recorded).equals(schema);
    }

    public void apply(SchemaAnnouncement announcement) {
        announced.put(announcement.member(), announcement.schema());
        recordIfUnanimous();
    }

    /** Forgets former members. An older member could not read the table in a snapshot, so it empties the table. */
    public void onConfiguration(Configuration configuration) {
        if (configuration.protocol() < MIN_PROTOCOL) {
            members = List.of();
            recorded = "";
        } else {
            members = configuration.members().stream().map(Member::storeId).toList();
        }
        recordIfUnanimous();
    }

    private void recordIfUnanimous() {
        announced.keySet().retainAll(members);
        if (announced.size() == members.size()
                && announced.values().stream().distinct().count() == 1) {
            recorded = announced.values().iterator().next();
        }
        announced.values().removeIf(recorded::equals);
    }

    /** Returns a copy for {@link #writeTo}. */
    public SchemaTable capture() {
        SchemaTable copy = new SchemaTable();
        copy.recorded = recorded;
        copy.announced.putAll(announced);
        return copy;
    }

    public void writeTo(DataOutput out) throws IOException {
        if (isEmpty()) {
            return;
        }
        out.writeByte(FORMAT);
        writeSchema(recorded, out);
        out.writeInt(announced.size());
        for (Map.Entry<Long, String> each : announced.entrySet()) {
            out.writeLong(each.getKey());
            writeSchema(each.getValue(), out);
        }
    }

    /** Reads what follows the byte {@link #FORMAT}. */
    public static SchemaTable read(DataInput in) throws IOException {
        SchemaTable table = new SchemaTable();
        table.recorded = readSchema(in);
        for (int left = in.readInt(); left > 0; left--) {
            table.announced.put(in.readLong(), readSchema(in));
        }
        return table;
    }

    private static void writeSchema(String schema, DataOutput out) throws IOException {
        byte[] bytes = schema.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String readSchema(DataInput in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_SCHEMA_BYTES) {
            throw new IOException("a schema of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
