package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth.NodeDetails;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.group.directory.GroupDirectoryCodec;
import dev.huck.runtime.group.env.GroupFrames;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A request for a node's report, or the reply. The frame begins with the header of {@link GroupFrames}, and
 * ends with a CRC32C. A later version may append fields before the checksum.
 *
 * @param poll chosen by the requester, and repeated in the reply; negative for a probe, whose reply needs no report
 * @param storeId the sender's store id in the default group
 * @param address the sender's host:port
 * @param detour null for a frame that is sent directly
 * @param report empty in a request
 */
record HealthFrame(
        long clusterId,
        Type type,
        long poll,
        long storeId,
        String address,
        @Nullable Detour detour,
        NodeReport report) {
    static final long SMALL_PROBE = -1;

    /** A request with this number is padded beyond the size of a jumbo frame. */
    static final long LARGE_PROBE = -2;

    private static final int PADDING_BYTES = 9_216;
    private static final List<LinkState> LINK_STATES = List.of(LinkState.values());
    private static final int MAX_TEXT_LENGTH = 1_000;
    private static final List<Type> TYPES = List.of(Type.values());
    private static final List<ReplicaState.Condition> CONDITIONS = List.of(ReplicaState.Condition.values());

    /** The types of frame. Frames contain their positions. */
    enum Type {
        /** The reply may have states that were collected for a recent request. */
        PERIODIC_REQUEST,
        FRESH_REQUEST,
        REPLY,
        /** Ends the receiver's hold of the versions, if {@link #poll} is its {@link ProgramReport#run}. Gets no reply. */
        RELEASE_REQUEST
    }

    /** The store ids of the member that passes a frame on, and of the member for which the frame is meant. */
    record Detour(long via, long to) {}

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.write(
                    GroupFrames.putHeader(ByteBuffer.allocate(GroupFrames.HEADER_BYTES), clusterId, GroupFrames.HEALTH)
                            .array());
            out.writeByte(TYPES.indexOf(type));
            out.writeLong(poll);
            out.writeLong(storeId);
            out.writeUTF(address);
            out.writeInt(report.replicas().size());
            for (ReplicaState replica : report.replicas()) {
                write(out, replica);
            }
            out.writeLong(detour == null ? 0 : detour.via());
            out.writeLong(detour == null ? 0 : detour.to());
            NodeDetails details = report.details();
            out.writeBoolean(details != null);
            if (details != null) {
                write(out, details, report);
            }
            if (poll == LARGE_PROBE && type == Type.PERIODIC_REQUEST) {
                out.write(new byte[PADDING_BYTES]);
            }
            out.writeInt(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Checksums.putTrailer(bytes.toByteArray());
    }

    private static void write(DataOutputStream out, NodeDetails details, NodeReport report) throws IOException {
        out.writeUTF(abbreviate(details.version()));
        out.writeLong(details.uptime().toMillis());
        out.writeLong(details.heapUsedBytes());
        out.writeLong(details.heapMaxBytes());
        out.writeLong(details.diskUsedBytes());
        out.writeLong(details.diskFreeBytes());
        out.writeLong(details.diskTotalBytes());
        out.writeInt(report.problems().size());
        for (NodeProblem problem : report.problems()) {
            out.writeUTF(problem.kind().label());
            out.writeUTF(problem.node());
            out.writeUTF(abbreviate(problem.description()));
        }
        out.writeInt(report.links().size());
        for (Map.Entry<String, LinkState> link : report.links().entrySet()) {
            out.writeUTF(link.getKey());
            out.writeByte(LINK_STATES.indexOf(link.getValue()));
        }
        ProgramReport program = report.program();
        if (program != null) {
            program.writeTo(out);
        }
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }

    private static void write(DataOutputStream out, ReplicaState replica) throws IOException {
        out.writeLong(replica.groupId());
        out.writeUTF(replica.group());
        out.writeByte(CONDITIONS.indexOf(replica.condition()));
        out.writeLong(replica.term());
        out.writeUTF(replica.leader());
        out.writeLong(replica.configurationIndex());
        GroupDirectoryCodec.writeNames(replica.voters(), out);
    }

    /** Returns null if the bytes are not an undamaged frame. */
    static @Nullable HealthFrame decode(byte[] frame) {
        if (frame.length < GroupFrames.HEADER_BYTES + Integer.BYTES || !Checksums.hasValidTrailer(frame)) {
            return null;
        }
        try (DataInputStream in =
                new DataInputStream(new ByteArrayInputStream(frame, 0, frame.length - Integer.BYTES))) {
            in.skipNBytes(Short.BYTES);
            long clusterId = in.readLong();
            in.skipNBytes(Long.BYTES);
            Type type = readConstant(in, TYPES);
            long poll = in.readLong();
            long storeId = in.readLong();
            String address = in.readUTF();
            List<ReplicaState> replicas = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                replicas.add(readReplica(in));
            }
            Detour detour = new Detour(in.readLong(), in.readLong());
            NodeReport report = in.readBoolean() ? readReport(in, replicas) : NodeReport.of(replicas);
            return new HealthFrame(clusterId, type, poll, storeId, address, detour.via() == 0 ? null : detour, report);
        } catch (IOException malformed) {
            return null;
        }
    }

    private static NodeReport readReport(DataInputStream in, List<ReplicaState> replicas) throws IOException {
        NodeDetails details = new NodeDetails(
                in.readUTF(),
                Duration.ofMillis(in.readLong()),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong());
        List<NodeProblem> problems = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            problems.add(new NodeProblem(kindOf(in.readUTF()), in.readUTF(), in.readUTF()));
        }
        Map<String, LinkState> links = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            links.put(in.readUTF(), readConstant(in, LINK_STATES));
        }
        return new NodeReport(replicas, details, problems, links, in.available() == 0 ? null : ProgramReport.read(in));
    }

    private static NodeProblem.Kind kindOf(String label) {
        return Arrays.stream(NodeProblem.Kind.values())
                .filter(kind -> kind.label().equals(label))
                .findAny()
                .orElse(NodeProblem.Kind.OTHER);
    }

    private static ReplicaState readReplica(DataInputStream in) throws IOException {
        long groupId = in.readLong();
        String group = in.readUTF();
        ReplicaState.Condition condition = readConstant(in, CONDITIONS);
        long term = in.readLong();
        String leader = in.readUTF();
        long configurationIndex = in.readLong();
        List<String> voters = GroupDirectoryCodec.readNames(in);
        return new ReplicaState(groupId, group, condition, term, leader, configurationIndex, voters);
    }

    private static <T> T readConstant(DataInputStream in, List<T> constants) throws IOException {
        int position = in.readUnsignedByte();
        if (position >= constants.size()) {
            throw new IOException("unknown constant " + position);
        }
        return constants.get(position);
    }
}
