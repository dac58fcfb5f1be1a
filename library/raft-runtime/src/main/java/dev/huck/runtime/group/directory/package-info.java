/**
 * The directory of Raft groups, which is replicated in the default group, and the changes of that directory.
 *
 * <p><b>The directory of groups is engine state in the default group</b> ({@code GroupDirectory}), of which every node
 * is a member. Every agent compares the directory with what exists and takes one step, so a crash only delays the work.
 * Existing groups serve while the default group has no leader. Creating a replica when its first frame arrives would
 * race with deletion.
 */
package dev.huck.runtime.group.directory;
