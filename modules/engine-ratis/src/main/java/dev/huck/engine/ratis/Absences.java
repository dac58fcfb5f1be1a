package dev.huck.engine.ratis;

import dev.huck.raft.api.Client;
import dev.huck.raft.core.env.Stage;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * On the leader, checks several times a second for followers that are or were unreachable. The checks block, so they
 * run on their own thread.
 */
final class Absences {
    private static final long LOOK_NANOS = 200_000_000L;

    private final Stage stage;
    private final RatisServer ratis;
    private final Supplier<Client> clients;
    private final Runnable emptyEntry;
    /** The members that have responded in this term, and whose clients may therefore have blocked commands. */
    private final Set<MemberName> heard = new HashSet<>();

    private long term;
    private boolean seemedForgotten;

    Absences(Stage stage, RatisServer ratis, Supplier<Client> clients, Runnable emptyEntry) {
        this.stage = stage;
        this.ratis = ratis;
        this.clients = clients;
        this.emptyEntry = emptyEntry;
    }

    /** Repeats the check until the thread is closed. */
    void watch() {
        try {
            look();
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger("dev.huck.raft").debug("can't end the term yet", e);
        }
        stage.schedule(LOOK_NANOS, this::watch);
    }

    private void look() throws IOException {
        long before = term;
        term = ratis.term();
        List<MemberName> members = ratis.members().stream()
                .map(peer -> MemberName.of(peer.getId()))
                .toList();
        Map<MemberName, Boolean> followers = ratis.followers();
        List<MemberName> answering =
                followers.keySet().stream().filter(followers::get).toList();
        heard.addAll(answering);
        if (!members.containsAll(answering)) {
            // Ratis notices that a joining node has caught up only when that node receives an entry. In a second
            // attempt to join, the node already has all entries, so the leader writes an empty entry.
            emptyEntry.run();
        }
        // When an attempt to join fails, Ratis also stops replicating to the learners that joined in this term, until
        // the next term. A follower can also be missing for one check while roles or members change, so two checks in a
        // row must agree.
        boolean seems =
                ratis.leads() && members.stream().filter(followers::containsKey).count() < members.size() - 1;
        boolean isOneForgotten = seems && seemedForgotten;
        seemedForgotten = seems;
        // Blocked commands may belong to clients of an unresponsive member, and would pop elements that no client
        // receives. A new term cancels all blocked commands, and the live nodes send theirs again.
        if (term == before && ratis.leads() && (isOneForgotten || (!answering.containsAll(heard) && othersWait()))) {
            ratis.handOver();
        } else {
            heard.retainAll(answering);
        }
    }

    private boolean othersWait() {
        try (Client client = clients.get()) {
            String info = client.send("INFO", "clients", "raft")
                    .toCompletableFuture()
                    .join()
                    .asString();
            return figure(info, "raft_waiting_commands") > figure(info, "blocked_clients");
        }
    }

    private static long figure(String info, String name) {
        return Long.parseLong(info.replaceAll("(?s).*\n" + name + ":(\\d+).*", "$1"));
    }
}
