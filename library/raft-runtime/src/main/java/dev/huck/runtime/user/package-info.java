/**
 * Redis-style access control (ACL): users and their rules, authentication of connections, and permission checks. The
 * package knows nothing of the log, sockets or threads. Names and patterns from clients are held with one character for
 * each byte, so that arbitrary bytes are preserved.
 */
package dev.huck.runtime.user;
