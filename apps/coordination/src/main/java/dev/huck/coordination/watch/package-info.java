/** Sends the changes of the tree to the clients that watch them, by {@code FOLLOW} or HTTP. */
package dev.huck.coordination.watch;
