package dev.huck.runtime.group.directory;

import dev.huck.raft.api.admin.RestorePoint;

/**
 * The backup from which a group's first replica founds the group. It names an exact position, so that every node that can
 * read the path loads the same data, or fails.
 *
 * @param path the absolute path of a backup file, or of the group's archive
 * @param before the position after the last command to restore
 * @param awaitedNodes how many nodes the cluster needs before the group is placed and loaded; 0 once it is placed
 */
public record RestoreSource(String path, RestorePoint.Position before, int awaitedNodes) {
    public RestoreSource awaiting(int nodes) {
        return new RestoreSource(path, before, nodes);
    }
}
