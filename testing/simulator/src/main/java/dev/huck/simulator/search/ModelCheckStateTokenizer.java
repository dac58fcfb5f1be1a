package dev.huck.simulator.search;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Converts consensus cores and messages into {@link ModelCheckStateTokens} by reading all their fields with reflection, so the core
 * needs no code for model checking and new fields are included automatically. Store ids and times are recognised by
 * their magnitude, because the model checker chooses them from distinct ranges. The meaning of other numbers is defined
 * by the lists of field names below. A name missing from those lists causes more states to be explored, never fewer.
 */
final class ModelCheckStateTokenizer {
    /** A store id is this base plus the node's number, starting with 1. */
    static final long STORE_ID_BASE = 0x5EED_0000_0000L;
    /** The initial time. */
    static final long EPOCH = 1L << 60;

    /**
     * Fields that are not part of the state: deadlines of elections and heartbeats (which may be due at any time),
     * times when rounds were sent (only needed for leases), grace periods, the last published values, and values
     * derived from the log's entries.
     */
    static final Set<String> IGNORED = Set.of(
            "Follower.electionAt",
            "Candidate.electionAt",
            "Leader.heartbeatAt",
            "Leader.announceAt",
            "PeerProgress.announced",
            "Raft.largeEntryGrace",
            "LogReplicator.roundSentAt",
            "Raft.published",
            "Raft.publishedConfiguration",
            "RaftLog.terms",
            "RaftLog.end",
            "RaftLog.sizes",
            "ReplicatedTime.newest",
            "ReplicatedTime.newestAt",
            "ReplicatedTime.isNewestConfirmed",
            "Member.nodeId",
            "Member.address");
    /**
     * Fields that distinguish the states of one node but not cluster states: counters used for numbering, and byte
     * totals whose limits are never reached.
     */
    static final Set<String> LOCAL = Set.of(
            "ReplicatedTime.end",
            "Raft.tokens",
            "LogReplicator.streams",
            "Leader.proposed",
            "Leader.proposedBytes",
            "PeerProgress.replyTimeout",
            "RaftLog.largest",
            "ApplyScheduler.bytesSinceSnapshot");

    static final Set<String> ROUNDS = Set.of(
            "LogReplicator.round",
            "PeerProgress.round",
            "ReadIndex.askedRound",
            "HeartbeatRound.number",
            "Follower.round",
            "Append.round",
            "AppendReply.round",
            "InstallSnapshot.round",
            "ServeChunk.round",
            "SnapshotReply.round");
    static final Set<String> STREAMS = Set.of(
            "PeerProgress.stream",
            "Follower.stream",
            "Append.stream",
            "AppendReply.stream",
            "InstallSnapshot.stream",
            "ServeChunk.stream",
            "ChunkUnavailable.stream",
            "SnapshotReply.stream");
    static final Set<String> WRITES = Set.of(
            "EffectBuffer.sequence",
            "EffectBuffer.persisted",
            "EffectBuffer.hardStateSequence",
            "PendingWrite.sequence",
            "Persist.sequence",
            "SendAfterPersist.sequence");

    private enum FieldMeaning {
        VALUE,
        LOCAL,
        ROUND,
        STREAM,
        WRITE,
        SINCE
    }

    private record ClassifiedField(Field field, FieldMeaning meaning) {}

    private final Map<Class<?>, List<ClassifiedField>> fields = new HashMap<>();

    private final long jump;
    private final boolean withRounds;

    /**
     * @param jump the interval by which clocks advance, longer than an election timeout
     * @param withRounds whether heartbeat rounds are part of the state; they are only needed for reads, changes of
     *     voters and leases
     */
    ModelCheckStateTokenizer(long jump, boolean withRounds) {
        this.jump = jump;
        this.withRounds = withRounds;
    }

    /** Converts the objects that belong to one node into tokens. */
    ModelCheckStateTokens read(long self, long term, long now, Object... things) {
        ObjectGraphWalk walk = new ObjectGraphWalk(self, term, now);
        for (Object thing : things) {
            walk.value(thing, FieldMeaning.VALUE);
        }
        return walk.tokens;
    }

    private List<ClassifiedField> fields(Class<?> type) {
        List<ClassifiedField> known = fields.get(type);
        if (known == null) {
            known = new ArrayList<>();
            for (Field field : type.getDeclaredFields()) {
                String name = type.getSimpleName() + "." + field.getName();
                if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && !IGNORED.contains(name)) {
                    field.setAccessible(true);
                    known.add(new ClassifiedField(field, meaning(name)));
                }
            }
            fields.put(type, known);
        }
        return known;
    }

    private static FieldMeaning meaning(String name) {
        if (LOCAL.contains(name)) {
            return FieldMeaning.LOCAL;
        }
        if (ROUNDS.contains(name)) {
            return FieldMeaning.ROUND;
        }
        if (STREAMS.contains(name)) {
            return FieldMeaning.STREAM;
        }
        if (name.equals("PendingWrite.since")) {
            return FieldMeaning.SINCE;
        }
        return WRITES.contains(name) ? FieldMeaning.WRITE : FieldMeaning.VALUE;
    }

    /** One traversal of an object graph, which collects its tokens. */
    private final class ObjectGraphWalk {
        final ModelCheckStateTokens tokens = new ModelCheckStateTokens();
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private final long now;
        private long peer;
        private long roundTerm;

        ObjectGraphWalk(long self, long term, long now) {
            this.peer = self - STORE_ID_BASE;
            this.roundTerm = term;
            this.now = now;
        }

        void value(@Nullable Object value, FieldMeaning meaning) {
            if (value == null) {
                number(-1, FieldMeaning.VALUE);
            } else if (value instanceof Boolean flag) {
                number(flag ? 1 : 0, meaning);
            } else if (value instanceof Number number) {
                number(number.longValue(), meaning);
            } else if (value instanceof Enum<?> constant) {
                number(constant.name().hashCode(), meaning);
            } else if (value instanceof String text) {
                number(text.hashCode(), meaning);
            } else if (value instanceof byte[] bytes) {
                bytes(bytes, 0, meaning);
            } else if (value instanceof long[] numbers) {
                for (long number : numbers) {
                    number(number, meaning);
                }
            } else if (value instanceof LogEntry entry) {
                entry(entry, meaning);
            } else if (value instanceof LogPosition position) {
                number(position.index(), meaning);
                number(position.term(), meaning);
            } else if (value instanceof Map<?, ?> map) {
                map(map, meaning);
            } else if (value instanceof Collection<?> collection) {
                collection(collection, meaning);
            } else if (value instanceof RaftMessage message) {
                message(message, meaning);
            } else if (!(value instanceof RandomGenerator) && !(value instanceof ConsensusLimits)) {
                object(value, meaning);
            }
        }

        private void number(long value, FieldMeaning meaning) {
            if (meaning == FieldMeaning.LOCAL) {
                tokens.local(value);
            } else if (meaning == FieldMeaning.ROUND) {
                if (withRounds) {
                    tokens.add(
                            value == 0 ? ModelCheckStateTokens.PLAIN : ModelCheckStateTokens.ROUND,
                            value == 0 ? 0 : roundTerm,
                            value);
                }
            } else if (meaning == FieldMeaning.STREAM && value != 0) {
                tokens.add(ModelCheckStateTokens.STREAM, peer, value);
            } else if (meaning == FieldMeaning.WRITE) {
                tokens.write(value);
            } else if (isId(value)) {
                tokens.add(ModelCheckStateTokens.ID, 0, value - STORE_ID_BASE);
            } else if (Math.abs(value - EPOCH) < EPOCH >> 1) {
                // A time is reduced to one of: in the future, now, or more than an election timeout ago (for a hanging
                // write, also more than two).
                long most = meaning == FieldMeaning.SINCE ? 2 : 1;
                tokens.add(ModelCheckStateTokens.PLAIN, 0, value > now ? 9 : Math.min(most, (now - value) / jump));
            } else {
                tokens.add(ModelCheckStateTokens.PLAIN, 0, value);
            }
        }

        private static boolean isId(long value) {
            return value > STORE_ID_BASE && value < STORE_ID_BASE + 16;
        }

        private void bytes(byte[] bytes, int from, FieldMeaning meaning) {
            long hash = bytes.length;
            for (int i = from; i < bytes.length; i++) {
                hash = 31 * hash + bytes[i];
            }
            number(ModelCheckStateTokens.mix(hash) >>> 24, meaning);
        }

        private void entry(LogEntry entry, FieldMeaning meaning) {
            byte[] payload = entry.payload();
            number(entry.index(), meaning);
            number(entry.term(), meaning);
            number(LogEntryCodec.type(payload), meaning);
            tokens.local(LogEntryCodec.stamp(payload));
            if (LogEntryCodec.type(payload) == LogEntryCodec.CONFIGURATION) {
                // A configuration contains store ids.
                value(LogEntryCodec.configuration(entry.index(), payload), meaning);
            } else {
                bytes(payload, 17, meaning);
            }
        }

        private void map(Map<?, ?> map, FieldMeaning meaning) {
            if (map.isEmpty() || !isIdKey(map.keySet().iterator().next())) {
                number(map.size(), meaning);
                map.forEach((key, value) -> {
                    value(key, meaning);
                    value(value, meaning);
                });
                return;
            }
            Map<Long, Object> byId = new TreeMap<>();
            map.forEach((key, value) -> byId.put((Long) key, value));
            parts(byId, meaning);
        }

        private static boolean isIdKey(Object key) {
            return key instanceof Long number && isId(number);
        }

        private void collection(Collection<?> collection, FieldMeaning meaning) {
            Object any = collection.isEmpty() ? null : collection.iterator().next();
            Map<Long, Object> byId = new TreeMap<>();
            if (any instanceof Member) {
                collection.forEach(member -> byId.put(((Member) member).storeId(), member));
                parts(byId, meaning);
            } else if (any != null && any.getClass().getSimpleName().equals("PeerProgress")) {
                collection.forEach(progress -> byId.put(longOf(progress, "peer"), progress));
                parts(byId, meaning);
            } else if (collection instanceof Set && any != null && isIdKey(any)) {
                collection.forEach(id -> byId.put((Long) id, List.of()));
                parts(byId, meaning);
            } else {
                number(collection.size(), meaning);
                collection.forEach(element -> value(element, meaning));
            }
        }

        private void parts(Map<Long, Object> byId, FieldMeaning meaning) {
            tokens.add(ModelCheckStateTokens.PARTS, 0, byId.size());
            byId.forEach((id, value) -> {
                int part = tokens.add(ModelCheckStateTokens.PART, id - STORE_ID_BASE, 0);
                value(value, meaning);
                tokens.setLength(part, tokens.size() - part - 1);
            });
        }

        private void message(RaftMessage message, FieldMeaning meaning) {
            long outerPeer = peer;
            long outerTerm = roundTerm;
            if (message instanceof RaftMessage.Append append) {
                enter(append.to(), append.stream());
            } else if (message instanceof RaftMessage.InstallSnapshot install) {
                enter(install.to(), install.stream());
            } else if (message instanceof RaftMessage.ServeChunk request) {
                enter(request.peer(), request.stream());
            } else if (message instanceof RaftMessage.ChunkUnavailable none) {
                enter(none.peer(), none.stream());
            } else if (message instanceof RaftMessage.AppendReply reply) {
                enter(reply.from(), reply.stream());
            } else if (message instanceof RaftMessage.SnapshotReply reply) {
                enter(reply.from(), reply.stream());
            }
            number(message.getClass().getSimpleName().hashCode(), FieldMeaning.VALUE);
            object(message, meaning);
            peer = outerPeer;
            roundTerm = outerTerm;
        }

        private void enter(long replicating, long stream) {
            peer = replicating - STORE_ID_BASE;
            roundTerm = stream >> 24;
        }

        private void object(Object object, FieldMeaning meaning) {
            Class<?> type = object.getClass();
            if (!type.getName().startsWith("dev.huck.") || type.getName().startsWith("dev.huck.raft.api.")) {
                throw new AssertionError("the search can't read a " + type.getName());
            }
            if (!type.isRecord() && !seen.add(object)) {
                return; // The object was already read at its first occurrence.
            }
            long outerPeer = peer;
            if (type.getSimpleName().equals("PeerProgress")) {
                peer = longOf(object, "peer") - STORE_ID_BASE;
            }
            if (type.getSimpleName().matches("Follower|Candidate|Leader")) {
                number(type.getSimpleName().charAt(0), FieldMeaning.VALUE);
            }
            for (ClassifiedField known : fields(type)) {
                try {
                    value(known.field.get(object), meaning == FieldMeaning.LOCAL ? meaning : known.meaning);
                } catch (IllegalAccessException e) {
                    throw new AssertionError(e);
                }
            }
            peer = outerPeer;
        }

        private long longOf(Object object, String name) {
            for (ClassifiedField known : fields(object.getClass())) {
                if (known.field.getName().equals(name)) {
                    try {
                        return known.field.getLong(object);
                    } catch (IllegalAccessException e) {
                        throw new AssertionError(e);
                    }
                }
            }
            throw new AssertionError("no " + name + " in " + object.getClass());
        }
    }
}
