package dev.huck.harness;

import java.util.List;

/**
 * How much the tests with processes do. The build has time for each scenario and each log store once; {@code -Dhuck.it.full=true}
 * repeats and combines them, with more data.
 */
public final class Size {
    public static final boolean IS_FULL = Boolean.getBoolean("huck.it.full");

    private Size() {}

    /** The number in the property of that name, if it is set. */
    public static int of(String property, int inBuild, int full) {
        return Integer.getInteger(property, IS_FULL ? full : inBuild);
    }

    public static <T> List<T> of(List<T> inBuild, List<T> full) {
        return IS_FULL ? full : inBuild;
    }
}
