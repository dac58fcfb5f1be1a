/**
 * The replicated client sessions, which make a retried command take effect exactly once (dissertation §6.3).
 *
 * <p><b>Duplicate commands are detected when applied</b> ({@code SessionTable}), because the proposer may not know the
 * first attempt. At the session limit, the longest idle session ends. If new sessions were refused instead, one leaking
 * client would lock out all others.
 */
package dev.huck.runtime.session;
