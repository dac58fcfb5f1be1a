/** The directory of Raft groups, which is replicated in the default group, and the changes of that directory. */
package dev.huck.runtime.group.directory;
