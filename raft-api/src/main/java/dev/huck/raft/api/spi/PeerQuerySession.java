package dev.huck.raft.api.spi;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** A {@link Session} whose transport can ask the other members' transports several questions for one reply. */
public interface PeerQuerySession {
    /** The other members' transports. */
    @FunctionalInterface
    interface Peers {
        /**
         * Asks them to {@linkplain Transport#answerPeer answer} a command.
         *
         * @param command the command
         * @return the answers of the members that answer within a short timeout
         */
        CompletionStage<List<String>> ask(Command command);
    }

    /**
     * The number of the cluster's other members.
     *
     * @return 0 by default
     */
    default int peerCount() {
        return 0;
    }

    /**
     * Like {@link Session#replyAfterAskingPeers}, with any number of questions.
     *
     * @param command the client's command
     * @param query starts once the earlier commands are answered; its result writes exactly one reply
     */
    void replyAfterQuery(Command command, Function<Peers, CompletionStage<Consumer<Reply>>> query);
}
