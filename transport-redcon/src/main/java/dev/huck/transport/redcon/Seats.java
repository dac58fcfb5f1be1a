package dev.huck.transport.redcon;

import dev.huck.transport.redcon.client.Clients;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Enforces the connection limit by giving every accepted connection a slot. A few slots are reserved, so that peers can
 * connect when clients have used up the limit. The reserved slots go to the newest connections: a peer sends its
 * greeting at once, so the connection that has been unidentified the longest is not a peer. A client that connects into
 * a reserved slot is moved to an overflow slot, so that clients never occupy the peers' slots.
 */
final class Seats {
    private enum Kind {
        NONE,
        CLIENT,
        SPARE,
        GUEST
    }

    private final Clients clients;

    /**
     * The reserved slots whose connections are not yet known to be peers, the oldest first. Also the lock that guards
     * the type of every slot.
     */
    private final Deque<Seat> unknown = new ArrayDeque<>();

    /** The slots of clients beyond the connection limit, the oldest first. Guarded by {@link #unknown}. */
    private final Deque<Seat> guests = new ArrayDeque<>();

    Seats(Clients clients) {
        this.clients = clients;
    }

    /** Acquires a reserved slot, if necessary by evicting the oldest unidentified connection. */
    private boolean spare() {
        if (clients.sitSpare()) {
            return true;
        }
        Seat oldest = unknown.poll();
        if (oldest == null) {
            return false;
        }
        oldest.makeRoom();
        return true;
    }

    /** The slot of one connection, from when the connection is accepted until it is closed. Thread-safe. */
    final class Seat {
        private final Runnable sentAway;
        private Kind kind = Kind.NONE;

        /**
         * Creates a slot that is not acquired yet.
         *
         * @param sentAway runs on any thread when another connection takes over this slot; must not block
         */
        Seat(Runnable sentAway) {
            this.sentAway = sentAway;
        }

        /** Acquires a client slot, or else a reserved slot; returns false if peers hold all reserved slots. */
        boolean take() {
            synchronized (unknown) {
                if (clients.sit()) {
                    kind = Kind.CLIENT;
                } else if (spare()) {
                    kind = Kind.SPARE;
                    unknown.add(this);
                }
                return kind != Kind.NONE;
            }
        }

        /** Gives up this slot to another connection. */
        private void makeRoom() {
            kind = Kind.NONE;
            sentAway.run();
        }

        boolean isClients() {
            synchronized (unknown) {
                return kind == Kind.CLIENT;
            }
        }

        /**
         * Moves a client beyond the connection limit from its reserved slot to an overflow slot. If all overflow slots
         * are taken, the oldest overflow client is evicted. Returns false if this connection was already evicted.
         */
        boolean becomeGuest() {
            synchronized (unknown) {
                if (kind == Kind.SPARE) {
                    unknown.remove(this);
                    clients.riseSpare();
                    if (guests.size() >= Clients.GUESTS) {
                        guests.remove().makeRoom();
                    }
                    guests.add(this);
                    kind = Kind.GUEST;
                }
                return kind == Kind.GUEST;
            }
        }

        /**
         * Moves a peer's connection to a reserved slot, which frees its client slot. Returns false if no reserved slot
         * is available.
         */
        boolean becomePeers() {
            synchronized (unknown) {
                unknown.remove(this);
                if (kind == Kind.CLIENT || kind == Kind.GUEST) {
                    leave();
                    kind = spare() ? Kind.SPARE : Kind.NONE;
                }
                return kind == Kind.SPARE;
            }
        }

        void leave() {
            synchronized (unknown) {
                unknown.remove(this);
                switch (kind) {
                    case CLIENT -> clients.rise();
                    case SPARE -> clients.riseSpare();
                    case GUEST -> guests.remove(this);
                    case NONE -> {}
                }
                kind = Kind.NONE;
            }
        }
    }
}
