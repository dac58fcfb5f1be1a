package dev.huck.runtime.forwarding;

import dev.huck.raft.api.Command;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.ForwardingMessage.ForwardedCommand;
import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.ForwardedClient;
import dev.huck.runtime.request.ForwardedConnection;
import dev.huck.runtime.request.RequestOutcomes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of command forwarding. It accepts each forwarded command once, in order, and only in the term in
 * which the follower's link was opened. A plain write goes straight into the next entry, and any other command to the link's
 * {@link ProxyClients}. Runs only on the event-loop thread.
 */
public final class ForwardingServer {
    private final NodeEnvironment environment;
    private final EngineTraits traits;
    private final Supplier<ReplicationState> state;
    private final RequestOutcomes server;
    private final Consumer<ForwardingMessage> send;
    private final Consumer<List<AppendedWrite>> append;
    private final Map<Long, FollowerLink> links = new HashMap<>();
    private final Queue<FollowerLink> answeringLinks = new ArrayDeque<>();
    private @Nullable EventThread submitThread;

    /** The batches that wait for the submitting thread. */
    private final AtomicInteger unsubmittedBatches = new AtomicInteger();

    /** The newest forwarding link of one follower. */
    private final class FollowerLink implements ProxyClients.Link {
        final long peer;
        final long id = environment.random().nextLong() | 1;
        final long nonce;
        final long term = state.get().term();
        final ProxyClients proxies = new ProxyClients(
                this, environment, traits.eventLoop(), task -> submitThread().execute(task));

        /** The answers of the current event-loop iteration, and their bytes. */
        List<ForwardedReply> unsentAnswers = new ArrayList<>();

        long unsentBytes;
        long taken;
        boolean closed;

        FollowerLink(long peer, long nonce) {
            this.peer = peer;
            this.nonce = nonce;
        }

        @Override
        public long peer() {
            return peer;
        }

        @Override
        public ForwardedClient open(ForwardedConnection connection) {
            return server.connect(connection, term);
        }

        /** A change of leadership or term closes the link. */
        @Override
        public boolean isClosed() {
            closed |= state.get().leaderTerm() != term;
            return closed;
        }

        @Override
        public long silenceTimeoutNanos() {
            return 2 * state.get().settings().electionMaxNanos();
        }

        /** Adds answers to the link's next message. Long answers get a message of their own. */
        @Override
        public void answer(List<ForwardedReply> answers) {
            long bytes = 0;
            for (ForwardedReply answer : answers) {
                bytes += answer.reply().length;
            }
            if (unsentBytes + bytes > ProxyClients.SHORT_REPLY_BYTES) {
                sendAnswers();
            }
            if (unsentAnswers.isEmpty()) {
                answeringLinks.add(this);
            }
            unsentAnswers.addAll(answers);
            unsentBytes += bytes;
        }

        void sendAnswers() {
            if (!unsentAnswers.isEmpty()) {
                send.accept(new ForwardingMessage.ReplyBatch(traits.self(), peer, id, unsentAnswers));
                unsentAnswers = new ArrayList<>();
                unsentBytes = 0;
            }
        }
    }

    /** A follower's write that this leader only appends to the log. It has no connection here, and gets no reply but an error. */
    public static final class AppendedWrite implements ClientRequest {
        private final FollowerLink link;
        private final long sequence;
        private final ForwardedCommand item;
        private final CommandOrigin origin;

        private AppendedWrite(FollowerLink link, long sequence, ForwardedCommand item) {
            this.link = link;
            this.sequence = sequence;
            this.item = item;
            this.origin = new CommandOrigin(link.peer, item.detail());
        }

        private ForwardingMessage.CommandBatch forProxy() {
            ForwardedCommand write =
                    new ForwardedCommand(item.connection(), ForwardedCommand.WRITE, item.detail(), 0, item.command());
            return new ForwardingMessage.CommandBatch(link.peer, 0, link.id, sequence, List.of(write));
        }

        /** Sends the follower an error for this write. */
        public void fail(String error) {
            link.answer(List.of(new ForwardedReply(sequence, 0, ReplyCodec.encoded(error))));
        }

        @Override
        public Command command() {
            return item.command();
        }

        @Override
        public long term() {
            return link.term;
        }

        @Override
        public CommandOrigin origin() {
            return origin;
        }
    }

    /**
     * @param state returns the engine's current state
     * @param append queues writes for the next entry, behind all requests that were submitted before. Thread-safe
     */
    public ForwardingServer(
            NodeEnvironment environment,
            EngineTraits traits,
            Supplier<ReplicationState> state,
            RequestOutcomes server,
            Consumer<ForwardingMessage> send,
            Consumer<List<AppendedWrite>> append) {
        this.environment = environment;
        this.traits = traits;
        this.state = state;
        this.server = server;
        this.send = send;
        this.append = append;
    }

    public void open(ForwardingMessage.OpenLink open) {
        ReplicationState current = state.get();
        if (!current.isLeader()
                || current.term() != open.term()
                || current.configuration().member(open.from()) == null) {
            return;
        }
        FollowerLink link = links.get(open.from());
        if (link == null || link.nonce != open.nonce() || link.isClosed()) {
            if (link != null) {
                link.closed = true;
                link.proxies.closeAll();
            }
            link = new FollowerLink(open.from(), open.nonce());
            links.put(open.from(), link);
        }
        send.accept(new ForwardingMessage.LinkOpened(traits.self(), open.from(), open.nonce(), link.id));
    }

    public void onCommands(ForwardingMessage.CommandBatch commands) {
        FollowerLink link = links.get(commands.from());
        if (link == null || link.id != commands.link()) {
            sendClosed(commands.from(), commands.link(), Long.MAX_VALUE);
            return;
        }
        if (commands.sequence() < link.taken) {
            return; // These commands are duplicates that were accepted earlier.
        }
        if (link.isClosed() || commands.sequence() > link.taken) {
            CoverageMark.FORWARDED_BATCH_OUT_OF_ORDER.reachIf(commands.sequence() > link.taken);
            link.closed = true;
            sendClosed(link.peer, link.id, link.taken);
            return;
        }
        link.taken += commands.items().size();
        submit(link, commands);
    }

    /**
     * Passes the writes of followers that are no members any more to their proxies, because such a follower receives no further entries.
     * Returns the other requests.
     */
    public List<ClientRequest> divertWritesOfRemovedMembers(List<ClientRequest> requests) {
        Configuration configuration = state.get().configuration();
        if (links.isEmpty() || links.keySet().stream().noneMatch(configuration::lacks)) {
            return requests;
        }
        List<ClientRequest> rest = new ArrayList<>();
        for (ClientRequest request : requests) {
            if (request instanceof AppendedWrite write && configuration.lacks(write.link.peer)) {
                CoverageMark.WRITE_OF_REMOVED_FOLLOWER.reach();
                submit(write.link, write.forProxy());
            } else {
                rest.add(request);
            }
        }
        return rest;
    }

    private void submit(FollowerLink link, ForwardingMessage.CommandBatch commands) {
        List<AppendedWrite> writes = new ArrayList<>(commands.items().size());
        boolean needsProxies = false;
        for (int i = 0; i < commands.items().size(); i++) {
            ForwardedCommand item = commands.items().get(i);
            if (item.consistency() != ForwardedCommand.APPEND) {
                needsProxies = true;
                continue;
            }
            AppendedWrite write = new AppendedWrite(link, commands.sequence() + i, item);
            String refusal = server.refusalOf(item.command());
            if (refusal == null) {
                writes.add(write);
            } else {
                write.fail(refusal);
            }
        }
        // A write must not overtake a proxy's command that its client has sent earlier, and that has got UNKNOWN
        // meanwhile.
        if (!needsProxies && unsubmittedBatches.get() == 0) {
            append.accept(writes);
            return;
        }
        unsubmittedBatches.incrementAndGet();
        submitThread().execute(() -> {
            if (!writes.isEmpty()) {
                append.accept(writes);
                traits.eventLoop().execute(() -> {});
            }
            link.proxies.submit(commands);
            unsubmittedBatches.decrementAndGet();
        });
    }

    /** Sends each follower its answers in one message. */
    public void flush() {
        for (FollowerLink link = answeringLinks.poll(); link != null; link = answeringLinks.poll()) {
            link.sendAnswers();
        }
    }

    /** Tells a follower that its link is closed, after the answers so far. */
    private void sendClosed(long peer, long link, long taken) {
        flush();
        send.accept(new ForwardingMessage.LinkClosed(traits.self(), peer, link, taken));
    }

    public void onExpected(ForwardingMessage.OutstandingCommands expected) {
        FollowerLink link = links.get(expected.from());
        if (link == null || link.id != expected.link()) {
            sendClosed(expected.from(), expected.link(), Long.MAX_VALUE);
        } else if (link.isClosed()) {
            sendClosed(link.peer, link.id, link.taken);
        } else {
            link.proxies.onExpected(expected);
        }
    }

    /** Cancels the blocked commands of a follower that can't be reached. */
    public void unreachable(String address) {
        for (FollowerLink link : links.values()) {
            Member member = state.get().configuration().member(link.peer);
            if (member != null && member.address().equals(address)) {
                link.proxies.cancelBlocked();
            }
        }
    }

    public void onClientLeft(ForwardingMessage.ClientDisconnected left) {
        FollowerLink link = links.get(left.from());
        if (link != null && link.id == left.link()) {
            link.proxies.close(List.of(left.connection()));
        }
    }

    private EventThread submitThread() {
        EventThread made = submitThread;
        if (made == null) {
            made = environment.newThread("forward");
            made.enableDeferring();
            submitThread = made;
        }
        return made;
    }

    public void stop() {
        if (submitThread != null) {
            submitThread.close();
        }
    }
}
