package dev.huck.raft.core.service;

import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.host.Budget;
import dev.huck.raft.core.machine.CommandContext.Message;
import dev.huck.raft.core.machine.Subscriptions;
import dev.huck.raft.core.machine.Subscriptions.Kind;
import dev.huck.raft.core.users.Visitor;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The pub/sub subscriptions and the {@code MONITOR} status of one connection, and the messages pushed to it. While the
 * connection has any subscription, only the state machine thread writes to it. State machine thread only.
 */
public final class PushedReplies implements Subscriptions.Subscriber {
    /**
     * The memory of a subscription apart from its name, in bytes: entries in two sets and a map, and a set of
     * subscribers.
     */
    private static final int OVERHEAD = 400;

    private final ReplyQueue replies;
    private final Sender sender;
    private final Subscriptions subscriptions;
    private final Map<Kind, Set<ByteBuffer>> names = new EnumMap<>(Kind.class);
    private final Budget budget;
    /** The bytes that this connection's subscriptions are charged to the memory budget. */
    private long held;

    private boolean monitors;

    /** Writes to a connection between its replies. */
    interface Sender {
        /** Writes a message that is not a reply to a command, after the connection's last reply. */
        void push(ReplyQueue replies, Consumer<ReplySink> message);
    }

    PushedReplies(ReplyQueue replies, Sender sender, Subscriptions subscriptions, Budget budget) {
        this.budget = budget;
        this.replies = replies;
        this.sender = sender;
        this.subscriptions = subscriptions;
        for (Kind kind : Kind.values()) {
            names.put(kind, new LinkedHashSet<>());
        }
    }

    private Set<ByteBuffer> of(Kind kind) {
        return names.getOrDefault(kind, Set.of());
    }

    /**
     * Subscribes to channels or patterns and confirms each subscription. If the budget has no memory for all of them,
     * no subscription is added.
     */
    public void subscribe(Kind kind, List<ByteBuffer> wanted, ReplySink to) {
        long more = wanted.stream()
                .distinct()
                .filter(name -> !of(kind).contains(name))
                .mapToLong(name -> size(kind, name))
                .sum();
        if (!hold(held + more)) {
            hold(held - more);
            to.error("BUSY this node has no memory for more subscriptions; nothing was done. Unsubscribe from some, use"
                    + " a pattern, or raise --memory-budget");
            return;
        }
        for (ByteBuffer name : wanted) {
            if (of(kind).add(name)) {
                subscriptions.add(kind, name, this);
            }
            confirm(kind.subscribed, kind, name, to);
        }
        changed();
    }

    /**
     * Unsubscribes from the given channels or patterns, or from all of this type if the list is empty, and confirms
     * each removal.
     */
    public void unsubscribe(Kind kind, List<ByteBuffer> wanted, ReplySink to) {
        List<ByteBuffer> leaving = wanted.isEmpty() ? List.copyOf(of(kind)) : wanted;
        for (ByteBuffer name : leaving) {
            if (of(kind).remove(name)) {
                subscriptions.remove(kind, name, this);
                hold(held - size(kind, name));
            }
            confirm(kind.unsubscribed, kind, name, to);
        }
        if (leaving.isEmpty()) {
            to.push(3);
            to.text(kind.unsubscribed);
            to.nil();
            to.integer(count(kind));
        }
        changed();
    }

    /** Returns the memory of a subscription. A pattern counts twice, because a compiled copy is kept for matching. */
    private static long size(Kind kind, ByteBuffer name) {
        return OVERHEAD + name.remaining() * (kind == Kind.PATTERN ? 2L : 1L);
    }

    /** Sets the bytes charged to the memory budget, and returns whether they fit. */
    private boolean hold(long bytes) {
        long before = held;
        held = bytes;
        return budget.accountKept(before, bytes);
    }

    private void confirm(String what, Kind kind, ByteBuffer name, ReplySink to) {
        to.push(3);
        to.text(what);
        to.bulk(Subscriptions.bytes(name));
        to.integer(count(kind));
    }

    /** Returns the subscription count for a confirmation. Channels and patterns are counted together, as in Redis. */
    private int count(Kind kind) {
        return kind == Kind.SHARD
                ? of(kind).size()
                : of(Kind.CHANNEL).size() + of(Kind.PATTERN).size();
    }

    /** Whether the user is permitted to receive all subscribed channels and patterns. */
    boolean isFor(Visitor visitor) {
        return names.entrySet().stream().allMatch(each -> each.getValue().stream()
                .allMatch(name -> visitor.mayHear(Subscriptions.bytes(name), each.getKey() == Kind.PATTERN)));
    }

    private void changed() {
        boolean subscribes = names.values().stream().anyMatch(some -> !some.isEmpty());
        replies.listens(monitors || subscribes, subscribes);
    }

    /** Makes the connection receive a {@code MONITOR} line for each command of this node's clients. */
    public void monitor() {
        monitors = true;
        subscriptions.monitor(this);
        changed();
    }

    /** Ends all subscriptions and monitoring, without sending confirmations. */
    void end() {
        names.forEach((kind, some) -> some.forEach(name -> subscriptions.remove(kind, name, this)));
        names.values().forEach(Set::clear);
        hold(0);
        subscriptions.leave(this);
        monitors = false;
        changed();
    }

    @Override
    public void receive(Kind kind, ByteBuffer name, Message message) {
        push(to -> {
            to.push(kind == Kind.PATTERN ? 4 : 3);
            to.text(kind.message);
            to.bulk(Subscriptions.bytes(name));
            if (kind == Kind.PATTERN) {
                to.bulk(message.channel());
            }
            to.bulk(message.content());
        });
    }

    @Override
    public void missed() {
        replies.abort();
    }

    @Override
    public void saw(String line) {
        push(to -> to.simple(line));
    }

    private void push(Consumer<ReplySink> message) {
        sender.push(replies, message);
    }
}
