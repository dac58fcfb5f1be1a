package dev.huck.raft.core.replica;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.RemoteClient;
import dev.huck.raft.core.contract.RemoteConnection;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.message.Forwarding.Answer;
import dev.huck.raft.core.message.Forwarding.Item;
import dev.huck.raft.core.reply.ReplyBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of command forwarding. It accepts each forwarded command once, in order, and only in the term in
 * which the follower's link was opened. Each client connection of the follower gets its own client on the leader, so
 * the connection's commands keep their order. Runs only on the event-loop thread; the clients run on a separate thread.
 */
final class ForwardServer {
    /** The number of clients per link above which idle clients are removed. */
    private static final int MOST_IDLE = 64;

    /**
     * The size of the largest value plus a margin. A frame with such a reply is still within every transport's limit.
     */
    private static final long MOST_REPLY_BYTES = 544 << 20;

    /** A reply up to this size is always passed on, however large the preceding replies were. */
    private static final long SHORT_REPLY_BYTES = 64 << 10;

    /** The consistency levels by their code on the wire, which is the list index; so the order must not change. */
    static final List<Consistency> LEVELS = List.of(Consistency.LOW, Consistency.MEDIUM, Consistency.HIGH);

    private final Environment environment;
    private final Stage stage;
    private final Raft raft;
    private final Clients clients;
    private final Consumer<Forwarding> send;
    private final Consumer<Runnable> turns;
    private final Map<Long, Link> links = new HashMap<>();
    private @Nullable Stage feeder;

    /** Creates, on the leader, the counterpart of a client that is connected to a follower. */
    interface Clients {
        RemoteClient open(RemoteConnection connection, long term);
    }

    /** The newest forwarding link of one follower. */
    private final class Link {
        final long peer;
        final long id;
        final long nonce;
        final long term;
        /** Whether the follower understands the marker that identifies errors of the state machine. */
        final boolean marksFailures;

        long taken;
        boolean closed;
        /**
         * The answers sent to the follower about its blocked commands, and when the follower last reported which
         * answers it expects.
         */
        final KeptAnswers kept = new KeptAnswers();

        long heardAt;
        /** Whether the follower's liveness is being checked, because some of its commands are blocked. */
        boolean isWatched;
        /** The follower's client connections by number. Used only on the thread that submits forwarded commands. */
        final Map<Long, Remote> remotes = new HashMap<>();

        Link(long peer, long nonce) {
            this.peer = peer;
            this.nonce = nonce;
            this.id = environment.random().nextLong() | 1;
            this.term = raft.term();
            this.marksFailures = raft.configuration().protocol() >= 3;
        }
    }

    /** A client's connection to a follower, as seen by the leader. */
    private final class Remote implements RemoteConnection {
        private final Link link;
        private final long number;
        private final ReplyBytes replies;
        private final Queue<Long> places = new ConcurrentLinkedQueue<>();
        private final RemoteClient client;
        /** The sequence number of the last command that was reported to the follower as blocked. */
        private long told = -1;

        Remote(Link link, long number) {
            this.link = link;
            this.number = number;
            this.replies = new ReplyBytes(link.marksFailures);
            // Limit the reply size here: the follower holds a reply twice while decoding it, and can't refuse it.
            replies.limit(environment.memoryBudget(MOST_REPLY_BYTES), SHORT_REPLY_BYTES);
            this.client = clients.open(this, link.term);
        }

        @Override
        public String remote() {
            return "connection " + number + " of store " + Long.toHexString(link.peer);
        }

        @Override
        public ReplySink replies() {
            return replies;
        }

        @Override
        public void flush() {
            List<Answer> answers = new ArrayList<>();
            for (byte[] reply : replies.take()) {
                Long place = places.poll();
                if (place == null) {
                    throw new AssertionError("more replies than commands");
                }
                answers.add(new Answer(place, client.highestIndexShown(), reply));
            }
            if (!answers.isEmpty()) {
                turns.accept(() -> {
                    answers.forEach(link.kept::answered);
                    answer(link, answers);
                });
            }
        }

        @Override
        public void waits(long command) {
            Long place = places.peek();
            if (place != null && place != told) {
                told = place;
                turns.accept(() -> {
                    watch(link);
                    answer(link, List.of(link.kept.waits(place, number, command)));
                });
            }
        }

        @Override
        public void setReading(boolean reading) {
            // No backpressure is needed: the follower's send window limits the commands in flight.
        }

        @Override
        public void close() {
            // The replies are dropped, and the follower's commands time out.
        }
    }

    ForwardServer(
            Environment environment,
            Stage stage,
            Raft raft,
            Clients clients,
            Consumer<Forwarding> send,
            Consumer<Runnable> turns) {
        this.environment = environment;
        this.stage = stage;
        this.raft = raft;
        this.clients = clients;
        this.send = send;
        this.turns = turns;
    }

    void open(Forwarding.Open open) {
        if (raft.role() != Role.LEADER
                || raft.term() != open.term()
                || raft.configuration().member(open.from()) == null) {
            return;
        }
        Link link = links.get(open.from());
        if (link == null || link.nonce != open.nonce() || isClosed(link)) {
            if (link != null) {
                leave(link);
            }
            link = new Link(open.from(), open.nonce());
            links.put(open.from(), link);
        }
        send.accept(new Forwarding.Opened(raft.storeId(), open.from(), open.nonce(), link.id));
    }

    /** Whether a link is closed. A change of leadership or term closes the link. */
    private boolean isClosed(Link link) {
        link.closed |= raft.role() != Role.LEADER || raft.term() != link.term;
        return link.closed;
    }

    void take(Forwarding.Commands commands) {
        Link link = links.get(commands.from());
        if (link == null || link.id != commands.link()) {
            send.accept(new Forwarding.Closed(raft.storeId(), commands.from(), commands.link(), Long.MAX_VALUE));
            return;
        }
        if (commands.place() < link.taken) {
            return; // These commands are duplicates that were accepted earlier.
        }
        if (isClosed(link) || commands.place() > link.taken) {
            link.closed = true;
            send.accept(new Forwarding.Closed(raft.storeId(), link.peer, link.id, link.taken));
            return;
        }
        long place = link.taken;
        link.taken += commands.items().size();
        Link taking = link;
        feeder().execute(() -> feed(taking, place, commands.items()));
    }

    private void answer(Link link, List<Answer> answers) {
        send.accept(new Forwarding.Answers(raft.storeId(), link.peer, link.id, answers));
    }

    /**
     * Handles a follower's list of the answers that it still expects: sends missing answers again and releases the
     * others.
     */
    void expected(Forwarding.Expected expected) {
        Link link = links.get(expected.from());
        if (link == null || link.id != expected.link() || isClosed(link)) {
            long taken = link == null || link.id != expected.link() ? Long.MAX_VALUE : link.taken;
            send.accept(new Forwarding.Closed(raft.storeId(), expected.from(), expected.link(), taken));
            return;
        }
        link.heardAt = environment.nanoTime();
        List<Answer> missing = link.kept.missing(expected);
        if (!missing.isEmpty()) {
            answer(link, missing);
        }
        end(link, link.kept.release(expected));
    }

    /**
     * Starts checking that the follower is alive, because one of its commands is blocked and no client would receive
     * the reply if the follower died.
     */
    private void watch(Link link) {
        link.heardAt = environment.nanoTime(); // The follower starts reporting as soon as it learns that the command is blocked.
        if (!link.isWatched) {
            link.isWatched = true;
            look(link);
        }
    }

    private void look(Link link) {
        long patience = 2 * raft.configuration().settings().electionMaxNanos();
        long left = patience - (environment.nanoTime() - link.heardAt);
        if (isClosed(link)) {
            leave(link);
        } else if (left > 0) {
            stage.schedule(left, () -> turns.accept(() -> look(link)));
        } else {
            link.isWatched = false;
            end(link, link.kept.releaseAll());
        }
    }

    /**
     * Cancels the blocked commands of an unreachable follower. It has probably died with its clients' connections, so
     * no element must be popped for those clients.
     */
    void unreachable(String address) {
        for (Link link : links.values()) {
            Member member = raft.configuration().member(link.peer);
            if (member != null && member.address().equals(address)) {
                end(link, link.kept.releaseWaiting());
            }
        }
    }

    /** Closes a link whose clients are gone or will continue on a new link. */
    private void leave(Link link) {
        link.closed = true;
        if (link.isWatched) {
            link.isWatched = false;
            feeder().execute(() -> {
                link.remotes.values().forEach(remote -> remote.client.closed());
                link.remotes.clear();
            });
        }
    }

    void left(Forwarding.Left left) {
        Link link = links.get(left.from());
        if (link != null && link.id == left.link()) {
            end(link, List.of(left.connection()));
        }
    }

    /** Closes the leader's counterparts of clients that have disconnected from the follower. */
    private void end(Link link, List<Long> connections) {
        if (!connections.isEmpty()) {
            feeder().execute(() -> {
                for (long connection : connections) {
                    Remote remote = link.remotes.remove(connection);
                    if (remote != null) {
                        remote.client.closed();
                    }
                }
            });
        }
    }

    private Stage feeder() {
        Stage made = feeder;
        if (made == null) {
            made = environment.stage("forward");
            feeder = made;
        }
        return made;
    }

    private void feed(Link link, long from, List<Item> items) {
        if (link.remotes.size() > MOST_IDLE) {
            link.remotes.values().removeIf(remote -> remote.client.isIdle());
        }
        Set<Remote> fed = new LinkedHashSet<>();
        long place = from;
        for (Item item : items) {
            Remote remote = link.remotes.computeIfAbsent(item.connection(), number -> new Remote(link, number));
            remote.places.add(place++);
            if (item.consistency() < 0) {
                Origin origin = item.detail() == 0 ? null : new Origin(link.peer, item.detail());
                remote.client.submitRouted(item.command(), origin, item.rank());
            } else {
                Consistency level = LEVELS.get(item.consistency());
                remote.client.submit(item.command(), new ReadOptions(level, null, item.detail()));
            }
            fed.add(remote);
        }
        fed.forEach(remote -> remote.client.flush());
    }

    void stop() {
        if (feeder != null) {
            feeder.close();
        }
    }
}
