package dev.huck.runtime.group.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.env.GroupFrames;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.storage.ReplicaFile;
import dev.huck.runtime.testing.MemoryDisk;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Feeds damaged input to the parsers of the groups' frames and files. Part of {@code bin/huck-fuzz}. */
@Tag("fuzz")
class GroupFormatsFuzzTest {
    private static final int ROUNDS = 3000;
    private static final long NANOS = Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;

    private static final ClientDescription CLIENT = new ClientDescription("client:1", false, true);
    private static final ConnectionSettings SETTINGS = new ConnectionSettings(
            new ConnectionPrincipal.Login("user", false, true),
            "name",
            3,
            2,
            true,
            false,
            new ReadOptions(Consistency.LOW, null, 7),
            null);

    private final SplittableRandom random = new SplittableRandom(Long.getLong("huck.seed", 1));

    @Test
    void damagedInputIsRejectedInTheWayThatCallersExpect() throws IOException {
        RelayFrame frame = new RelayFrame(1, RelayFrame.Type.REQUEST, 2, 3, 4, 5, "node:1", ByteBuffer.allocate(9));
        byte[] encoded = frame.encode();
        assertEquals(frame, RelayFrame.decode(encoded));
        byte[] messages = messages();
        assertEquals(List.of(CLIENT, SETTINGS, "set"), read(messages));
        long end = System.nanoTime() + NANOS;
        for (int i = 0; i < ROUNDS || System.nanoTime() - end < 0; i++) {
            checkFrame(encoded);
            checkBundle(encoded);
            checkReplicaFile();
            try {
                read(mutated(messages));
            } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException rejected) {
                // The relay ends the link for these exceptions. Any other exception would stop the node.
            }
        }
    }

    private void checkFrame(byte[] frame) {
        byte[] damaged = mutated(frame);
        assertEquals(Arrays.equals(frame, damaged), RelayFrame.decode(damaged) != null);
        if (damaged.length >= Integer.BYTES) {
            CRC32C checksum = new CRC32C();
            checksum.update(damaged, 0, damaged.length - Integer.BYTES);
            ByteBuffer.wrap(damaged).putInt(damaged.length - Integer.BYTES, (int) checksum.getValue());
            RelayFrame decoded = RelayFrame.decode(damaged);
            assertTrue(decoded == null || decoded.payload().remaining() < damaged.length);
        }
    }

    private void checkBundle(byte[] frame) {
        ByteBuffer bundle = ByteBuffer.allocate(GroupFrames.HEADER_BYTES + 2 * (Integer.BYTES + frame.length));
        GroupFrames.putHeader(bundle, 0, GroupFrames.BUNDLE);
        bundle.putInt(frame.length).put(frame).putInt(frame.length).put(frame);
        byte[] damaged = mutated(bundle.array());
        if (GroupFrames.groupOf(damaged) == GroupFrames.BUNDLE) {
            List<byte[]> parts = new ArrayList<>();
            GroupFrames.unbundle(damaged, parts::add);
            assertTrue(parts.stream().mapToInt(part -> part.length).sum() < damaged.length);
        }
    }

    private void checkReplicaFile() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        ReplicaIdentity identity = new ReplicaIdentity("orders", 12, "queue", 14, true, -7);
        ReplicaFile.write(disk, identity);
        boolean isIntact;
        try (Disk.File file = disk.open("replica")) {
            byte[] content = new byte[(int) file.length()];
            file.read(0, content, 0, content.length);
            byte[] damaged = mutated(content);
            isIntact = Arrays.equals(content, damaged);
            file.truncate(0);
            file.write(0, damaged, 0, damaged.length);
        }
        assertEquals(isIntact ? identity : null, ReplicaFile.read(disk));
    }

    private static byte[] messages() {
        RelayMessageWriter out = new RelayMessageWriter(1);
        out.begin(RelayMessageType.OPEN);
        out.client(CLIENT);
        out.settings(SETTINGS);
        out.command(Command.of("set", "key", "value"));
        out.tracking(new RedisSession.TrackingOptions(List.of(new byte[3]), true, (sink, keys) -> {}));
        out.outputs(List.of(RecordedOutput.error("ERR x")));
        ByteBuffer taken = out.take();
        byte[] bytes = new byte[taken.remaining()];
        taken.get(bytes);
        return bytes;
    }

    private static List<Object> read(byte[] messages) {
        RelayMessageReader in = new RelayMessageReader(ByteBuffer.wrap(messages));
        in.type();
        in.number();
        List<Object> values = List.of(in.client(), in.settings(), in.command().name());
        in.tracking();
        in.outputs(() -> {});
        return values;
    }

    private byte[] mutated(byte[] whole) {
        byte[] bytes = Arrays.copyOf(whole, random.nextInt(5) == 0 ? random.nextInt(whole.length + 9) : whole.length);
        for (int i = random.nextInt(4); i > 0 && bytes.length > 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? random.nextInt(256) : -1);
        }
        return bytes;
    }
}
