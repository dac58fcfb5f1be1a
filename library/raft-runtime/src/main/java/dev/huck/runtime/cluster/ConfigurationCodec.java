package dev.huck.runtime.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes configurations for log entries and snapshot headers. Numbers are big-endian. */
public final class ConfigurationCodec {
    private static final byte FORMAT = 1;

    private ConfigurationCodec() {}

    /**
     * Writes a configuration.
     *
     * @return the encoded index and content of the configuration
     */
    public static byte[] encode(Configuration configuration) {
        int length = 1 + 8 + 1 + 3 * 8 + 4 + SessionLimits.BYTES + 4 + 4;
        for (Member member : configuration.members()) {
            length += 8 + 4 + 4 + 1 + 4 * 4 + utf8(member.nodeId()).length + utf8(member.address()).length;
        }
        ByteBuffer out = ByteBuffer.allocate(length);
        Settings settings = configuration.settings();
        out.put(FORMAT).putLong(configuration.index());
        out.put(EnumCodes.DURABILITY.of(settings.durability()));
        out.putLong(settings.heartbeatNanos())
                .putLong(settings.electionMinNanos())
                .putLong(settings.electionMaxNanos())
                .putInt(settings.driftPermille());
        settings.sessions().encode(out);
        out.putInt(configuration.machine());
        out.putInt(configuration.members().size());
        for (Member member : configuration.members()) {
            out.putLong(member.storeId()).put(EnumCodes.VOTING.of(member.votingStatus()));
            putText(out, member.nodeId());
            putText(out, member.address());
            SupportedVersions versions = member.versions();
            out.putInt(versions.protocolMin())
                    .putInt(versions.protocolMax())
                    .putInt(versions.machineMin())
                    .putInt(versions.machineMax());
        }
        return out.array();
    }

    /**
     * Decodes a configuration that {@link #encode} wrote.
     *
     * @param in the bytes; positioned after the configuration on return
     * @throws IllegalArgumentException when the bytes are not a configuration
     */
    public static Configuration decode(ByteBuffer in) {
        byte format = in.get();
        if (format != FORMAT) {
            throw new IllegalArgumentException(
                    "a configuration of format " + format + "; this version knows " + FORMAT);
        }
        long index = in.getLong();
        Durability durability = EnumCodes.DURABILITY.value(in.get());
        Settings settings = new Settings(
                durability, in.getLong(), in.getLong(), in.getLong(), in.getInt(), SessionLimits.decode(in));
        int machine = in.getInt();
        int count = in.getInt();
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long storeId = in.getLong();
            VotingStatus voting = EnumCodes.VOTING.value(in.get());
            String nodeId = text(in);
            String address = text(in);
            SupportedVersions versions = new SupportedVersions(in.getInt(), in.getInt(), in.getInt(), in.getInt());
            members.add(new Member(storeId, nodeId, address, voting, versions));
        }
        return new Configuration(index, members, settings, machine);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void putText(ByteBuffer out, String text) {
        byte[] bytes = utf8(text);
        out.putInt(bytes.length).put(bytes);
    }

    private static String text(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("a text of " + length + " bytes in " + in.remaining());
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
