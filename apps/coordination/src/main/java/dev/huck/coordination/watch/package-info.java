/**
 * Sends the changes of the tree to the clients that watch them, by {@code FOLLOW} or HTTP.
 *
 * <p>Watches run on the client's node, which may have no replica of the namespace, so they reach it through
 * {@code Namespace}. Watchers are indexed by their paths, so a change reaches only those who watch it.
 */
package dev.huck.coordination.watch;
