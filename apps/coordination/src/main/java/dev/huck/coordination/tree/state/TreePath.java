package dev.huck.coordination.tree.state;

import dev.huck.coordination.feature.PathArgument;
import dev.huck.raft.api.Command;
import java.util.List;

/**
 * The path of a tree node, such as {@code /some/node}.
 *
 * @param text the whole path; "/" for the root
 * @param names the segments of the path; empty for the root
 */
public record TreePath(String text, List<String> names) {
    public static final TreePath ROOT = new TreePath("/", List.of());

    /** Parses a path argument. The error replies describe the expected form. */
    public static TreePath of(Command command, int argument) {
        return of(PathArgument.of(command, argument));
    }

    /** Splits a path that is known to be valid. */
    public static TreePath of(String text) {
        return text.equals("/")
                ? ROOT
                : new TreePath(text, List.of(text.substring(1).split("/")));
    }

    public boolean isRoot() {
        return names.isEmpty();
    }

    public int depth() {
        return names.size();
    }

    /** Returns the path of the parent node; the root is its own parent. */
    public static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    public boolean isBelow(TreePath other) {
        return other.isAbove(text);
    }

    public boolean isAbove(String path) {
        int length = text.length();
        return isRoot() || (path.length() > length && path.charAt(length) == '/' && path.startsWith(text));
    }

    /** Returns the text with which all paths below this one begin. */
    public String prefixOfDescendants() {
        return child(text, "");
    }

    /** Returns the path of the ancestor at the given depth. */
    public TreePath prefix(int depth) {
        return depth == 0
                ? ROOT
                : new TreePath("/" + String.join("/", names.subList(0, depth)), names.subList(0, depth));
    }

    public static String child(String path, String name) {
        return path.equals("/") ? path + name : path + "/" + name;
    }

    @Override
    public String toString() {
        return text;
    }
}
