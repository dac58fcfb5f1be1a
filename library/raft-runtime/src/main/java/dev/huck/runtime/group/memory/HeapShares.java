package dev.huck.runtime.group.memory;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Divides the free part of a node's heap budget into reservations. A short command can use up a reservation at once, so a
 * reservation grows only by what no other group holds, and memory passes between groups in two steps.
 */
final class HeapShares {
    /** Changes that add up to less than the budget divided by this number are not worth log entries. */
    private static final int TOLERANCE_DIVISOR = 64;

    /**
     * The needs of one group.
     *
     * @param bytes the size of its data
     * @param reserved the size up to which its data may grow; 0 if it has no reservation yet
     * @param awaitedBytes the growth for which a blocked write waits
     * @param isShort whether a write has recently needed more than was reserved
     */
    record Claim(long bytes, long reserved, long awaitedBytes, boolean isShort) {
        long room() {
            return Math.max(0, reserved - bytes);
        }
    }

    private HeapShares() {}

    /**
     * Returns the next reservation of each group, which is the present one while that is close enough to the group's share.
     *
     * @param claims in the same order on every node, so that the nodes prefer the same blocked writes
     */
    static long[] reserve(long budget, List<Claim> claims) {
        long free = Math.max(0, budget - claims.stream().mapToLong(Claim::bytes).sum());
        long[] awaited = admit(free, claims);
        long[] shares = divide(free - Arrays.stream(awaited).sum(), budget, claims);
        long tolerance = budget / TOLERANCE_DIVISOR / claims.size();
        long unreserved =
                Math.max(0, free - claims.stream().mapToLong(Claim::room).sum());
        long[] next = new long[claims.size()];
        for (int i = 0; i < next.length; i++) {
            Claim claim = claims.get(i);
            long room = Math.min(awaited[i] + shares[i] / 4 * 3, claim.room() + unreserved);
            boolean isTooLarge = claim.room() > awaited[i] + shares[i] + tolerance;
            boolean isTooSmall = claim.room() < awaited[i] + shares[i] / 2 && room > claim.room() + tolerance;
            boolean unblocks = claim.room() < awaited[i] && room >= awaited[i];
            if (claim.reserved() == 0 || isTooLarge || isTooSmall || unblocks) {
                next[i] = Math.max(1, claim.bytes() + room);
                unreserved -= Math.max(0, room - claim.room());
            } else {
                next[i] = claim.reserved();
            }
        }
        return next;
    }

    /** Returns the bytes for those blocked writes that fit, of which the smallest come first. */
    private static long[] admit(long free, List<Claim> claims) {
        long[] admitted = new long[claims.size()];
        long left = free;
        List<Integer> order = IntStream.range(0, claims.size())
                .boxed()
                .sorted(Comparator.comparingLong(i -> claims.get(i).awaitedBytes()))
                .toList();
        for (int i : order) {
            admitted[i] = claims.get(i).awaitedBytes() <= left ? claims.get(i).awaitedBytes() : 0;
            left -= admitted[i];
        }
        return admitted;
    }

    /**
     * Gives three quarters to the groups that are short, if any is. Half of the rest is divided evenly, and half by size, because
     * a command copies or combines the values of its own group. Small sizes hardly count, so that the shares are steady.
     */
    private static long[] divide(long free, long budget, List<Claim> claims) {
        long used = claims.stream().mapToLong(Claim::bytes).sum();
        long shortGroups = claims.stream().filter(Claim::isShort).count();
        long forAll = shortGroups == 0 ? free : free / 4;
        double even = Math.max((double) used, budget / 8.0);
        return claims.stream()
                .mapToLong(claim -> (long) (forAll * (claim.bytes() + even / claims.size()) / (used + even))
                        + (claim.isShort() ? (free - forAll) / shortGroups : 0))
                .toArray();
    }
}
