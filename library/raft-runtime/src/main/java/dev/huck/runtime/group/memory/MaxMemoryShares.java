package dev.huck.runtime.group.memory;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Divides a node's {@code maxmemory} among its shards by max-min fairness: a shard may use what the others leave free, and what
 * larger shards can evict. Every shard is offered the same free memory, so that none has to wait for it.
 *
 * <p>Under LRU, a shard is <i>hot</i> if its next key to evict has been idle for less than half as long as that of another shard. A hot
 * shard keeps its data and may grow, for as long as the other shards can evict in its place.
 *
 * <p>Shards that arrive on the node must cause neither eviction nor refusals. So the node's limit then rises as far as
 * necessary, and falls back as the data shrinks.
 */
final class MaxMemoryShares {
    static final long NO_IDLE_TIME = -1;

    /** A hot shard may grow by the limit divided by this number before it needs a new grant. */
    private static final int HEADROOM_DIVISOR = 16;

    /** A shard always gets its even share divided by this number, so that an empty shard need not wait to hear of deletions. */
    private static final int FLOOR_DIVISOR = 16;

    /** Changes that add up to less than the limit divided by this number are not worth log entries. */
    private static final int TOLERANCE_DIVISOR = 32;

    /**
     * The needs of one shard.
     *
     * @param group the id of its group
     * @param bytes the size of its data
     * @param limit the least that any node allows it
     * @param granted what this node allows it; 0 for nothing yet
     * @param canEvict whether it would shrink under a lower limit
     * @param idleMillis for how long its next key to evict has been unused; {@link #NO_IDLE_TIME} without LRU
     */
    record Claim(long group, long bytes, long limit, long granted, boolean canEvict, long idleMillis) {}

    private long configured;
    private List<Long> groups = List.of();
    private long nodeLimit;

    /** The free memory that the shards had before the last of them arrived, and keep. */
    private long spare;

    /** Returns the next limit of each shard, which is the granted one while that is close enough; 0 without a limit. */
    long[] divide(long maxMemory, List<Claim> claims) {
        updateNodeLimit(maxMemory, claims);
        if (maxMemory == 0) {
            return new long[claims.size()];
        }
        List<Claim> bySize =
                claims.stream().sorted(Comparator.comparingLong(Claim::bytes)).toList();
        long floor = 1 + maxMemory / FLOOR_DIVISOR / Math.max(1, claims.size());
        long longestIdle = claims.stream()
                .filter(claim -> claim.canEvict() && claim.bytes() > floor)
                .mapToLong(Claim::idleMillis)
                .reduce(0, Math::max);
        Predicate<Claim> isHot = claim -> claim.idleMillis() != NO_IDLE_TIME && claim.idleMillis() < longestIdle / 2;
        Predicate<Claim> isCold = claim -> claim.canEvict() && !isHot.test(claim);
        long evictable = claims.stream()
                .filter(isCold)
                .mapToLong(claim -> Math.max(0, claim.bytes() - floor))
                .sum();
        long free = nodeLimit - claims.stream().mapToLong(Claim::bytes).sum();
        long headroom = Math.min(maxMemory / HEADROOM_DIVISOR, free + evictable);
        return claims.stream()
                .mapToLong(claim -> {
                    long share = isHot.test(claim)
                            ? Math.max(fairLimit(claim, bySize, Claim::canEvict), claim.bytes() + headroom)
                            : fairLimit(claim, bySize, isCold);
                    long limit = Math.max(share, floor);
                    long room = Math.min(limit, claim.granted()) - claim.bytes();
                    long tolerance = Math.max(maxMemory / TOLERANCE_DIVISOR / claims.size(), room / 8);
                    return claim.granted() != 0 && Math.abs(limit - claim.granted()) <= tolerance
                            ? claim.granted()
                            : limit;
                })
                .toArray();
    }

    private void updateNodeLimit(long maxMemory, List<Claim> claims) {
        if (maxMemory < configured) {
            nodeLimit = maxMemory;
        }
        configured = maxMemory;
        long used = claims.stream().mapToLong(Claim::bytes).sum();
        List<Long> present = claims.stream().map(Claim::group).toList();
        if (!present.equals(groups) && maxMemory != 0) {
            // Shards that evict refuse no write, so they need no free memory. An excess that is being evicted stays an
            // excess.
            long room = claims.stream()
                    .mapToLong(claim -> claim.limit() - claim.bytes())
                    .reduce(claims.stream().anyMatch(Claim::canEvict) ? 0 : maxMemory / 4, Math::min);
            nodeLimit = used + room;
            spare = Math.max(0, room);
        }
        groups = present;
        nodeLimit = Math.max(maxMemory, Math.min(nodeLimit, used + spare));
    }

    /** Returns the size at which a shard fills the node, if all larger shards that must evict shrink to that size. */
    private long fairLimit(Claim own, List<Claim> bySize, Predicate<Claim> evicts) {
        long left = nodeLimit;
        int sharers = 1;
        for (Claim other : bySize) {
            if (other.group() != own.group()) {
                left -= evicts.test(other) ? 0 : other.bytes();
                sharers += evicts.test(other) ? 1 : 0;
            }
        }
        for (Claim other : bySize) {
            if (other.group() != own.group() && evicts.test(other) && other.bytes() <= left / sharers) {
                left -= other.bytes();
                sharers--;
            }
        }
        return left / sharers;
    }
}
