/**
 * Carries the connections of clients to groups of which their node has no replica, over frames between the nodes.
 *
 * <p><b>The relay has one reliable link to each node</b> ({@code ReliableChannel}), which repeats lost frames, so only
 * a silent or restarted node makes outcomes unknown. The client's node checks the login, and the replica's node the
 * permissions. With a link for each connection, the keepalives would grow with the clients.
 */
package dev.huck.runtime.group.relay;
