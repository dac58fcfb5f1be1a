package dev.huck.transport.redcon;

import dev.huck.transport.redcon.client.ClientRegistry;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Enforces the connection limit by giving every accepted connection a slot. A few slots are reserved, so that peers can
 * connect when clients have used up the limit. The reserved slots go to the newest connections: a peer sends its
 * greeting at once, so the connection that has been unidentified the longest is not a peer. A client that connects into
 * a reserved slot is moved to an overflow slot, so that clients never occupy the peers' slots.
 */
final class ConnectionLimiter {
    private enum SlotType {
        NONE,
        CLIENT,
        RESERVED,
        OVERFLOW
    }

    private final ClientRegistry clients;

    /**
     * The reserved slots whose connections are not yet known to be peers, the oldest first. Also the lock that guards
     * the type of every slot.
     */
    private final Deque<ConnectionSlot> unidentified = new ArrayDeque<>();

    /** The slots of clients beyond the connection limit, the oldest first. Guarded by {@link #unidentified}. */
    private final Deque<ConnectionSlot> overflowClients = new ArrayDeque<>();

    ConnectionLimiter(ClientRegistry clients) {
        this.clients = clients;
    }

    /** Acquires a reserved slot, if necessary by evicting the oldest unidentified connection. */
    private boolean acquireReserved() {
        if (clients.acquireReservedSlot()) {
            return true;
        }
        ConnectionSlot oldest = unidentified.poll();
        if (oldest == null) {
            return false;
        }
        oldest.evict();
        return true;
    }

    /** The slot of one connection, from when the connection is accepted until it is closed. Thread-safe. */
    final class ConnectionSlot {
        private final Runnable onEvicted;
        private SlotType kind = SlotType.NONE;

        /**
         * Creates a slot that is not acquired yet.
         *
         * @param onEvicted runs on any thread when another connection takes over this slot; must not block
         */
        ConnectionSlot(Runnable onEvicted) {
            this.onEvicted = onEvicted;
        }

        /** Acquires a client slot, or else a reserved slot; returns false if peers hold all reserved slots. */
        boolean acquire() {
            synchronized (unidentified) {
                if (clients.acquireClientSlot()) {
                    kind = SlotType.CLIENT;
                } else if (acquireReserved()) {
                    kind = SlotType.RESERVED;
                    unidentified.add(this);
                }
                return kind != SlotType.NONE;
            }
        }

        /** Gives up this slot to another connection. */
        private void evict() {
            kind = SlotType.NONE;
            onEvicted.run();
        }

        boolean isClientSlot() {
            synchronized (unidentified) {
                return kind == SlotType.CLIENT;
            }
        }

        /**
         * Moves a client beyond the connection limit from its reserved slot to an overflow slot. If all overflow slots
         * are taken, the oldest overflow client is evicted. Returns false if this connection was already evicted.
         */
        boolean moveToOverflow() {
            synchronized (unidentified) {
                if (kind == SlotType.RESERVED) {
                    unidentified.remove(this);
                    clients.releaseReservedSlot();
                    if (overflowClients.size() >= ClientRegistry.OVERFLOW_SLOTS) {
                        overflowClients.remove().evict();
                    }
                    overflowClients.add(this);
                    kind = SlotType.OVERFLOW;
                }
                return kind == SlotType.OVERFLOW;
            }
        }

        /**
         * Moves a peer's connection to a reserved slot, which frees its client slot. Returns false if no reserved slot
         * is available.
         */
        boolean moveToPeer() {
            synchronized (unidentified) {
                unidentified.remove(this);
                if (kind == SlotType.CLIENT || kind == SlotType.OVERFLOW) {
                    release();
                    kind = acquireReserved() ? SlotType.RESERVED : SlotType.NONE;
                }
                return kind == SlotType.RESERVED;
            }
        }

        void release() {
            synchronized (unidentified) {
                unidentified.remove(this);
                switch (kind) {
                    case CLIENT -> clients.releaseClientSlot();
                    case RESERVED -> clients.releaseReservedSlot();
                    case OVERFLOW -> overflowClients.remove(this);
                    case NONE -> {}
                }
                kind = SlotType.NONE;
            }
        }
    }
}
