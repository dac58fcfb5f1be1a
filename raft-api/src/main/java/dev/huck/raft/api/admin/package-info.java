/** The records of a cluster's status and membership, and the changes that an administrator can ask for. */
package dev.huck.raft.api.admin;
