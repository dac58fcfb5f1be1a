package dev.huck.raft.api.spi;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import java.util.function.Consumer;

/**
 * The engine's interface towards a {@link Transport}, through which the transport delivers connections and frames.
 * Thread-safe; no method blocks.
 */
public interface Gateway {

    /**
     * Called when a client has connected.
     *
     * @param connection the client's connection
     * @return the session that receives the client's commands
     */
    Session connected(ClientConnection connection);

    /**
     * The id for the transport's first client, from which later ids count up. The engine chooses it so that an id names
     * no client of another node or of an earlier run. Called once.
     *
     * @return a positive number
     */
    long firstClientId();

    /**
     * Called when a frame has arrived from a peer.
     *
     * @param frame the frame; the engine detects corruption
     */
    void received(byte[] frame);

    /**
     * Like {@link #received(byte[])}, but also reports the sender's advertised address. If that address becomes
     * unreachable, the transport can then try the host from which the frame came.
     *
     * @param frame the frame; the engine detects corruption
     * @param sender called with the sender's advertised host:port before this method returns; not called if the frame
     *     does not contain that address or is for another node
     * @return false if the frame is for another node, so the sender has a wrong address for that node; or if it is
     *     damaged
     */
    boolean received(byte[] frame, Consumer<String> sender);

    /**
     * Reports that an attempt to connect to a peer has failed, as happens when the peer's process has ended. Calling
     * this method is optional: the engine also notices that a peer is silent, but later. Do not call it for a
     * connection that merely broke.
     *
     * @param address the peer, as given to {@link Transport#send}
     */
    void unreachable(String address);

    /**
     * Whether this node is a master in the reply to {@code HELLO}: the leader, or any node of a cluster with shards.
     *
     * @return the node's current view
     */
    boolean leads();

    /**
     * Whether this node is a master for the clients of a port.
     *
     * @param clusterPortIndex see {@link ClientConnection#clusterPortIndex}
     * @return true for a master
     */
    boolean isMasterAt(int clusterPortIndex);

    /**
     * Opens an in-process client that acts for a connection of another {@link Protocol}. The client has the permissions
     * of the user {@code default} until it sends {@code AUTH user password}.
     *
     * @param remote the address of the connection's client
     * @return the client; close it together with the connection
     */
    Client client(String remote);

    /**
     * Disconnects the in-process clients that act for connections of a user, such as those of {@link #client}. The
     * transport calls this for {@code CLIENT KILL USER}, because it does not know the users of those connections.
     *
     * @param user the user's name
     * @return the number of disconnected clients
     */
    int disconnectClientsOf(String user);

    /**
     * The node, for connections of another {@link Protocol} that show the node's status.
     *
     * @return the running node
     */
    Node node();

    /**
     * Checks whether the given credentials permit a command, without running the command.
     *
     * @param remote the address of the connection's client
     * @param user the user name that the client gave; empty for none
     * @param password the password that the client gave; empty for none
     * @param command the command
     * @return true if the command is permitted
     */
    boolean may(String remote, String user, String password, Command command);
}
