package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.raft.api.CommandException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Knows which {@link RedisFeature}s a follower has. A server skips a replicated command that it lacks, so it must never get one. Valkey
 * sends its version. Redis does not, so it gets a dump in the feature's format, which an older Redis can't load. That Redis has loaded
 * the dump is recorded in one digit of the replication ID that it got with it, so every replica knows it when the follower continues.
 */
final class FollowerCapabilities {
    /** The highest digit of the term, which is 0 in the ID of a stream. */
    private static final int VERSION_DIGIT = 32;

    private static final int VALKEY_WITH_FIELD_EXPIRY = 9;

    /** Redis asks for a dump every second, which would keep the node busy. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** When each follower, by its address, has last got a dump that may be too new for it, and that it has not loaded. */
    private static final Map<String, Long> FAILED = new ConcurrentHashMap<>();

    private final FollowerHandshake handshake;
    private final String followedId;

    /** The newest version of the follower's dumps; 0 if its handshake already shows that it loads all of them. */
    private int provenVersion;

    /** Whether the follower's new dump has a version that the follower is not known to load. */
    private boolean isTested;

    FollowerCapabilities(FollowerHandshake handshake, String followedId) {
        this.handshake = handshake;
        boolean isMarked = handshake.isServer() && followedId.matches("\\p{XDigit}{32}[c-f]\\p{XDigit}{7}");
        provenVersion = isMarked ? Character.digit(followedId.charAt(VERSION_DIGIT), 16) : 0;
        this.followedId = isMarked ? withDigit(followedId, 0) : followedId;
    }

    private static String withDigit(String id, int digit) {
        return id.substring(0, VERSION_DIGIT) + Character.forDigit(digit, 16) + id.substring(VERSION_DIGIT + 1);
    }

    /** Returns the ID of the stream that the follower has so far. */
    String followedId() {
        return followedId;
    }

    /** Returns the ID under which the follower knows a stream. */
    String idOf(String streamId) {
        return provenVersion == 0 ? streamId : withDigit(streamId, provenVersion);
    }

    boolean has(RedisFeature feature) {
        if (!handshake.isServer()) {
            return true; // A program such as follow stops by itself at a command that it lacks.
        } else if (handshake.valkeyMajorVersion() > 0) {
            return feature == RedisFeature.FIELD_EXPIRY && handshake.valkeyMajorVersion() >= VALKEY_WITH_FIELD_EXPIRY;
        }
        return feature == RedisFeature.REDIS_8_EFFECTS
                ? handshake.isRedis8()
                : feature.format.version() <= Math.max(provenVersion, announcedVersion());
    }

    private int announcedVersion() {
        return (handshake.isRedis8() ? RdbFormat.REDIS_7_4 : RdbFormat.REDIS_7_0).version();
    }

    /**
     * Chooses the format of the follower's new dump.
     *
     * @param ofData the oldest format that holds the data
     * @param lacked the feature at which the follower's stream has ended; null for none
     * @throws CommandException if the follower can't have the data
     */
    RdbFormat chooseFormat(RdbFormat ofData, @Nullable RedisFeature lacked) {
        RedisFeature needed = RedisFeature.ofDumpVersion(ofData.version());
        if (!handshake.isServer()) {
            return ofData;
        } else if (handshake.valkeyMajorVersion() > 0) {
            if (needed != null && !has(needed)) {
                throw new CommandException("ERR this Valkey can't follow: the cluster has " + needed.description
                        + ". Delete that data, or follow with such a server");
            }
            return needed == null ? ofData : RdbFormat.VALKEY_9;
        }
        int version = Math.max(ofData.version(), lacked == null ? 0 : lacked.format.version());
        Long failedAt = FAILED.get(address());
        isTested = version > Math.max(provenVersion, announcedVersion());
        if (isTested && failedAt != null && System.nanoTime() - failedAt < RETRY_NANOS) {
            throw new CommandException(
                    "ERR this Redis has not loaded its last dump, and may be too old: the cluster has "
                            + describe(version) + ". Upgrade this Redis, or delete that data");
        }
        provenVersion = isTested ? version : provenVersion;
        return version == RdbFormat.REDIS_7_0.version() && !handshake.isRedis8()
                ? RdbFormat.REDIS_7_0
                : ofData.atLeast(version);
    }

    private static String describe(int dumpVersion) {
        RedisFeature feature = RedisFeature.ofDumpVersion(dumpVersion);
        return feature == null ? "" : feature.description;
    }

    /** Counts a dump that tests the follower as failed, until {@link #onAcknowledged}. */
    void onDumpSent() {
        if (isTested) {
            long now = System.nanoTime();
            FAILED.values().removeIf(failedAt -> now - failedAt >= RETRY_NANOS);
            FAILED.put(address(), now);
        }
    }

    /** Records that the follower has reported an offset, which it does once it has loaded its dump. */
    void onAcknowledged() {
        if (isTested) {
            isTested = false;
            FAILED.remove(address());
        }
    }

    private String address() {
        return handshake.host() + ":" + handshake.port();
    }
}
