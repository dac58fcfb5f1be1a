package dev.huck.service.http.api;

import dev.huck.raft.api.Groups;

/**
 * A request's path, split after its optional prefix {@code /groups/GROUP}.
 *
 * @param rest begins with a slash
 */
record ServicePath(String group, String rest) {
    private static final String GROUPS = "/groups/";

    static ServicePath of(String path) {
        int end = path.startsWith(GROUPS) ? path.indexOf('/', GROUPS.length()) : -1;
        return end > GROUPS.length()
                ? new ServicePath(path.substring(GROUPS.length(), end), path.substring(end))
                : new ServicePath(Groups.DEFAULT, path);
    }
}
