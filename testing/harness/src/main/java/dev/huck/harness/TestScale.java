package dev.huck.harness;

import java.util.List;

/**
 * Chooses the size of the process tests. The normal build runs each scenario and each log store once;
 * {@code -Dhuck.it.full=true} repeats and combines them, with more data.
 */
public final class TestScale {
    public static final boolean IS_FULL = Boolean.getBoolean("huck.it.full");

    private TestScale() {}

    /** Returns the named system property if it is set, and otherwise the normal or the full size. */
    public static int of(String property, int normal, int full) {
        return Integer.getInteger(property, IS_FULL ? full : normal);
    }

    public static <T> List<T> of(List<T> normal, List<T> full) {
        return IS_FULL ? full : normal;
    }
}
