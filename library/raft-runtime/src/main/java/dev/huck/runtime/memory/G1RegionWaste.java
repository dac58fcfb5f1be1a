package dev.huck.runtime.memory;

import java.lang.management.ManagementFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Measures the unused ends of G1's old regions, which no memory pool reports. Only two values of 350 KB fit into a region of 1 MB, so a heap
 * of such values is full at two thirds of its size. Thread-safe.
 */
final class G1RegionWaste {
    /** A line of the region table of {@code jcmd VM.info}, with the end of an old region's objects and of the region. */
    private static final Pattern OLD_REGION =
            Pattern.compile("\\|0x\\p{XDigit}+, 0x(\\p{XDigit}+), 0x(\\p{XDigit}+)\\| *\\d+%\\| O\\|");

    /** Below this usage, even the greatest waste leaves the heap far from full. */
    private static final int MIN_MEASURED_PERCENT = 35;

    /** A measurement takes milliseconds, so it holds until the usage has changed by this part of the heap. */
    private static final int MAX_CHANGE_PERCENT = 3;

    private final long percentBytes;
    private long measuredUsage;
    private long measuredWaste;

    G1RegionWaste(long heapBytes) {
        percentBytes = heapBytes / 100;
    }

    /** Estimates the waste of an old generation with this usage. */
    synchronized long at(long used) {
        if (used < MIN_MEASURED_PERCENT * percentBytes) {
            return 0;
        }
        if (Math.abs(used - measuredUsage) > MAX_CHANGE_PERCENT * percentBytes) {
            measuredUsage = used;
            measuredWaste = measure();
        }
        return (long) ((double) measuredWaste * used / measuredUsage);
    }

    /** Called when a collection may have moved the objects. */
    synchronized void invalidate() {
        measuredUsage = 0;
    }

    private static long measure() {
        Object info;
        try {
            info = ManagementFactory.getPlatformMBeanServer()
                    .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "vmInfo", null, null);
        } catch (JMException withoutJdkManagement) {
            return 0;
        }
        long waste = 0;
        for (Matcher region = OLD_REGION.matcher(String.valueOf(info)); region.find(); ) {
            waste += Long.parseUnsignedLong(region.group(2), 16) - Long.parseUnsignedLong(region.group(1), 16);
        }
        return waste;
    }
}
