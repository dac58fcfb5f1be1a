package dev.huck.raft.core.replica.peer;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.JoinMessage.OutdatedIncarnation;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.storage.NodeRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks the newest incarnation (start count and run id) of each member's data directory. A restored backup, a copied
 * directory and a rolled-back virtual machine all return with a known or lower number. Such nodes have forgotten later
 * votes and acknowledgements, so their messages are ignored, and they are notified and stop. A new incarnation is on
 * disk before any of its messages is processed. Each message echoes the recorded incarnation of its receiver. A
 * directory increments its number at the next start only if a peer has echoed its current incarnation, so a copy can't
 * overtake the original by being restarted in isolation. A copy of the newest incarnation that runs beside the original
 * is recognised by its address ({@link DuplicateNodeDetector}). Runs only on the event-loop thread, unless stated otherwise.
 */
public final class IncarnationTracker {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final long self;
    private final DataDirectoryIncarnation own;
    private final AtomicBoolean heard;
    private final RecordWriter records;
    private final PeerMessenger peers;
    private final DuplicateNodeDetector duplicates;
    private final BatchExecutor loop;
    private final Consumer<RaftMessage> deliver;
    private final Map<Long, DataDirectoryIncarnation> seen = new ConcurrentHashMap<>();
    private final Map<Long, PendingIncarnation> pending = new HashMap<>();
    private final DeferredMessageBuffer deferred = new DeferredMessageBuffer();
    private final Map<Long, DataDirectoryIncarnation> refused = new HashMap<>();
    private boolean isNotifiedOutdated;

    /** A member's new incarnation that is still being written to disk. */
    private record PendingIncarnation(DataDirectoryIncarnation incarnation, Configuration configuration) {}

    /** Changes this node's record on disk. */
    public interface RecordWriter {
        void changeRecord(UnaryOperator<NodeRecord> change, Runnable whenDurable);
    }

    public IncarnationTracker(
            NodeRecord record,
            RecordWriter records,
            PeerMessenger peers,
            DuplicateNodeDetector duplicates,
            BatchExecutor loop,
            Consumer<RaftMessage> deliver) {
        this.self = record.storeId();
        this.own = record.incarnation();
        this.heard = new AtomicBoolean(record.heard());
        this.records = records;
        this.peers = peers;
        this.duplicates = duplicates;
        this.loop = loop;
        this.deliver = deliver;
        seen.putAll(record.seen());
    }

    /**
     * Whether a message comes from the recorded, newest incarnation of its sender, at the sender's known address.
     * Thread-safe.
     */
    public boolean isKnown(PeerEnvelope envelope, RaftMessage message) {
        return envelope.incarnation().equals(seen.get(message.from()))
                && duplicates.isAt(message.from(), envelope.senderAddress());
    }

    /** The recorded run id of a member; 0 for none. Thread-safe. */
    public long runIdOf(long store) {
        DataDirectoryIncarnation known = seen.get(store);
        return known == null ? 0 : known.run();
    }

    /** Bytes of messages that wait until their sender's incarnation is on disk. */
    public long deferredBytes() {
        return deferred.bytes();
    }

    /**
     * Records on disk that a peer has echoed this node's current incarnation, the first time a message does so.
     * Thread-safe.
     */
    public void checkOwnIncarnationEcho(PeerEnvelope envelope) {
        if (envelope.heard() == own.run() && heard.compareAndSet(false, true)) {
            records.changeRecord(NodeRecord::withHeard, () -> {});
        }
    }

    /** Handles a message for which {@link #isKnown} is false. */
    public void onUnverifiedMessage(PeerEnvelope envelope, RaftMessage message, Configuration configuration) {
        long from = message.from();
        DataDirectoryIncarnation claimed = envelope.incarnation();
        PendingIncarnation waiting = pending.get(from);
        DataDirectoryIncarnation newest = newest(from);
        if (!isAuthentic(envelope, from, configuration)) {
            return;
        }
        if (waiting != null && claimed.equals(newest)) {
            deferred.add(from, message);
        } else if (claimed.equals(newest) || !isMember(from, configuration) || !hasCapacity(from, configuration)) {
            deliver.accept(message);
        } else {
            pending.put(from, new PendingIncarnation(claimed, configuration));
            deferred.take(from); // Discard the buffered messages of the member's earlier incarnation.
            deferred.add(from, message);
            records.changeRecord(
                    record -> record.withSeen(with(record.seen(), from, claimed, configuration)),
                    () -> loop.execute(() -> onRecorded(from, claimed)));
        }
    }

    private @Nullable DataDirectoryIncarnation newest(long store) {
        PendingIncarnation waiting = pending.get(store);
        return waiting == null ? seen.get(store) : waiting.incarnation;
    }

    /**
     * Whether a message comes from the member itself, not from an old copy of its directory or from a copy that runs
     * beside the original. The addresses of non-members are not checked.
     */
    public boolean isAuthentic(PeerEnvelope envelope, long store, Configuration configuration) {
        DataDirectoryIncarnation claimed = envelope.incarnation();
        DataDirectoryIncarnation newest = newest(store);
        if (newest != null && claimed.number() <= newest.number() && !claimed.equals(newest)) {
            CoverageMark.OLD_COPY_REFUSED_AFTER_RESTART.reachIf(!duplicates.isAt(store, envelope.senderAddress()));
            refuse(envelope.senderAddress(), store, claimed, newest);
            return false;
        }
        return configuration.member(store) == null
                || duplicates.admits(store, claimed, envelope.senderAddress(), configuration);
    }

    /**
     * Handles a status answer. If it shows that a member still runs at its old address, the copy that sends from
     * another address is refused.
     */
    public void onStatusAnswer(MemberStatusMessage.StatusReply answer, String sender) {
        DuplicateNodeDetector.AddressClaim copy = duplicates.findDuplicate(answer, sender);
        if (copy != null) {
            DataDirectoryIncarnation newest = newest(copy.store());
            refuse(copy.newAddress(), copy.store(), copy.incarnation(), newest == null ? copy.incarnation() : newest);
        }
    }

    /** Whether the node file has space for this member's incarnation. Members beyond its capacity are not checked. */
    private boolean hasCapacity(long store, Configuration configuration) {
        return seen.size() < NodeRecord.MAX_SEEN
                || seen.containsKey(store)
                || seen.keySet().stream().anyMatch(other -> configuration.member(other) == null);
    }

    /** A node without a configuration treats every node that knows its store id as a member. */
    private static boolean isMember(long store, Configuration configuration) {
        return configuration.members().isEmpty() || configuration.member(store) != null;
    }

    /**
     * Returns the recorded incarnations with one added or replaced. If the record is full, former members are dropped
     * first.
     */
    private static Map<Long, DataDirectoryIncarnation> with(
            Map<Long, DataDirectoryIncarnation> before,
            long store,
            DataDirectoryIncarnation newest,
            Configuration configuration) {
        Map<Long, DataDirectoryIncarnation> after = new TreeMap<>(before);
        if (after.size() >= NodeRecord.MAX_SEEN) {
            after.keySet().removeIf(other -> configuration.member(other) == null);
        }
        if (after.containsKey(store) || after.size() < NodeRecord.MAX_SEEN) {
            after.put(store, newest);
        }
        return after;
    }

    private void onRecorded(long from, DataDirectoryIncarnation incarnation) {
        PendingIncarnation waiting = pending.get(from);
        if (waiting != null && waiting.incarnation.equals(incarnation)) {
            pending.remove(from);
            Map<Long, DataDirectoryIncarnation> after = with(seen, from, incarnation, waiting.configuration);
            seen.keySet().retainAll(after.keySet());
            seen.putAll(after);
            deferred.take(from).forEach(deliver);
        }
    }

    private void refuse(String address, long from, DataDirectoryIncarnation claimed, DataDirectoryIncarnation newest) {
        if (!claimed.equals(refused.put(from, claimed))) {
            LOG.warn(
                    "refused from {}: incarnation {} of store {}, although {} is known: an old copy of a directory,"
                            + " a copy of a node that runs elsewhere, or late messages",
                    address,
                    claimed.number(),
                    Long.toHexString(from),
                    newest.number());
        }
        peers.send(address, 0, new OutdatedIncarnation(from, claimed.number(), claimed.run(), newest.number()));
    }

    /**
     * Stops this node when a peer reports that a newer incarnation of this directory exists, or that the original runs
     * elsewhere.
     */
    public void onOutdatedNotice(OutdatedIncarnation notice, String sender, Consumer<Throwable> failed) {
        boolean isAboutThisRun =
                notice.storeId() == self && own.equals(new DataDirectoryIncarnation(notice.number(), notice.run()));
        if (isAboutThisRun && !isNotifiedOutdated) {
            CoverageMark.OLD_COPY_STOPS.reach();
            isNotifiedOutdated = true;
            failed.accept(new HuckException.StorageFailed(
                    "ERR this directory is an old copy: the node at " + sender + " knows its incarnation "
                            + notice.newest() + ", but this one is " + notice.number()
                            + ". It was copied (perhaps from a running node), restored from a backup, or its machine"
                            + " was rolled back, and it may have forgotten votes and acknowledgements. If"
                            + " RAFTPEERS shows that the original runs, leave it as it is; if it no longer"
                            + " exists, run RAFTREMOVEPEER for it. Then start this node with an empty directory and"
                            + " --join",
                    null));
        }
    }
}
