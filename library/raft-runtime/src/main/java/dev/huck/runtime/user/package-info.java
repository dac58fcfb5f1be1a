/**
 * Redis-style access control (ACL): users and their rules, authentication of connections, and permission checks. The
 * package knows nothing of the log, sockets or threads. Names and patterns from clients are held with one character for
 * each byte, so that arbitrary bytes are preserved.
 *
 * <p><b>Peers without a secret prove an administrator's password</b> ({@code PeerPasswordPolicy}). A node asks for more
 * only when every member has shown that it can give that after a restart, so no change splits the cluster. A new node
 * could not know a secret that the cluster generates.
 *
 * <p><b>Users are replicated as rule text with hashed passwords</b> ({@code AclUserTable}). Command names are validated
 * only when a rule is set; validating them when applied would make different versions diverge. The client's node checks
 * permissions before routing ({@code CommandResolver}), and the leader trusts that check. Only commands inside scripts
 * and transactions are checked when applied ({@code ApplyTimeAclChecker}). No log entry can disable a node's startup
 * password. To check all commands when applied, every write would have to carry its user.
 */
package dev.huck.runtime.user;
