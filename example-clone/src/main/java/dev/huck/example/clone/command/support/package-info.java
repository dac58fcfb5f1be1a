/**
 * Helpers that the commands of several data types share: argument parsing, replies and random sampling.
 *
 * <p>The {@code Fence} and {@code SHARDCHECK} go through the log, so they hold at every node and across restarts. A
 * node that believes writes to be refused ({@code ReadOnlyMode}) confirms that with a linearizable read before it
 * refuses to queue one, because its own replica lags after a promotion.
 *
 * <p>One fence refuses both reads and writes. Reads would be right until the other cluster opens, but a second step
 * could fail after that, or be forgotten by an operator. Fenced nodes stay ready, because the way back must reach them
 * through the same load balancer.
 */
package dev.huck.example.clone.command.support;
