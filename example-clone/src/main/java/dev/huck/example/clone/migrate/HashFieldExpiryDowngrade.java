package dev.huck.example.clone.migrate;

import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.raft.api.Command;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Adapts an import step to a cluster whose command version has no TTLs of hash fields. */
final class HashFieldExpiryDowngrade {
    private HashFieldExpiryDowngrade() {}

    /**
     * Replaces {@code HSETEX KEEPTTL}, which Redis 8 sends for {@code HINCRBYFLOAT}, with {@code HSET}. No field has a
     * TTL to keep, because the first TTL stops the copy.
     *
     * @param encoded concatenated commands of {@link RedisReplicationCommandTranslator}, in the encoding of the log
     * @throws MigrationException if a command gives a field a TTL
     */
    static byte[] of(byte[] encoded) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteBuffer in = ByteBuffer.wrap(encoded);
        while (in.hasRemaining()) {
            Command command = of(Command.decode(in));
            ByteBuffer one = ByteBuffer.allocate(command.encodedLength());
            command.encode(one);
            out.writeBytes(one.array());
        }
        return out.toByteArray();
    }

    private static Command of(Command command) {
        boolean isHsetex = command.name().equals("hsetex");
        if (isHsetex && command.is(1, "keepttl")) {
            List<byte[]> words = new ArrayList<>(List.of(command.bytes(0)));
            for (int at = 4; at < command.count(); at++) {
                words.add(command.bytes(at));
            }
            return Command.of("hset", words.toArray());
        } else if (isHsetex || command.name().equals("hpexpireat")) {
            throw new MigrationException("the hash '" + RdbFile.text(command.bytes(0))
                    + "' has a field with a TTL, which this cluster can't keep because some of its nodes are older;"
                    + " update them, or send HPERSIST for such fields to the source, then start again");
        }
        return command;
    }
}
