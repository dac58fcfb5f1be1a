package dev.huck.runtime.user;

import dev.huck.common.Exposure;
import dev.huck.common.PeerPasswords;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.user.PasswordClaim.Sender;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Requires an administrator's password from each peer, in a cluster without a peer secret or certificates.
 *
 * <p>A node asks more of its peers only when all members have shown that they can give it, also after a restart. That holds for a
 * stronger proof and for a newer password, so neither an upgrade nor a change of the password splits the cluster. The requirement
 * outlasts a restart, and falls only while clients need no password either. A new node with a password requires a proof from its
 * start, unless it joins a cluster that requires none. Thread-safe.
 */
public final class PeerPasswordPolicy implements PeerPasswords {
    /** Until the cluster uses this protocol, a member may go back to a release that proves no password. */
    private static final int MIN_PROTOCOL = 7;

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int CHECKS_PER_REMINDER = 60;
    private static final String ADVICE =
            "a node has to prove the password of an administrator: start it with the cluster's"
                    + " password (--auth-file or HUCK_AUTH)";

    private final Disk disk;
    private final Carrier transport;
    private final LongSupplier clock;
    private final long openedAt;
    private final PeerKeyring keyring;
    private final boolean mayDowngrade;
    private final LoginThrottle throttle = new LoginThrottle();

    /** What each node has said that it could prove after a restart, by its address and the password's hash. */
    private final Map<String, Map<String, PeerProof>> abilities = new HashMap<>();

    /** What each inbound link has proved, by the password's hash. */
    private final Map<InboundLink, Map<String, PeerProof>> links = new HashMap<>();

    private @Nullable RunningNode node;
    private @Nullable AclUserTable users;
    private PeerProof required;

    /** Whether this node has begun with an empty directory and {@code --join}, and is not a member yet. */
    private boolean isJoining;

    private int unprotectedChecks;

    /** Held while the file is written, so that no handshake waits for the disk. */
    private final Object fileLock = new Object();

    private volatile PeerPasswordFile stored;
    private boolean isFailureLogged;

    private record RunningNode(Authenticator authenticator, Supplier<NodeStatus> status) {}

    private PeerPasswordPolicy(Options options, Disk disk, Carrier transport, LongSupplier clock, boolean isNew)
            throws IOException {
        this.disk = disk;
        this.transport = transport;
        this.clock = clock;
        this.openedAt = clock.getAsLong();
        this.stored = PeerPasswordFile.read(disk);
        this.keyring = new PeerKeyring(options.password(), stored.hashes());
        this.mayDowngrade = SupportedVersions.protocolUpTo(options.protocolMax()) < MIN_PROTOCOL;
        // A leader with another current password knows only the hash of a new node's password.
        this.required = isNew ? keyring.ability().atMost(PeerProof.HASH) : stored.required();
        this.isJoining = isNew && options.join().isPresent() && options.expect() == 0;
    }

    /**
     * Makes a transport that has not started yet check the passwords of peers.
     *
     * @param isNew whether the node had no data before this start
     * @return null if peers authenticate in another way, or the transport can't carry the proofs
     */
    public static @Nullable PeerPasswordPolicy open(
            Options options, Disk disk, Transport transport, LongSupplier clock, boolean isNew) throws IOException {
        if (!(transport instanceof Carrier carrier)) {
            return null;
        }
        if (Exposure.authenticatesPeers(options)) {
            disk.delete(PeerPasswordFile.NAME); // Its passwords would become outdated.
            return null;
        }
        PeerPasswordPolicy policy = new PeerPasswordPolicy(options, disk, carrier, clock, isNew);
        policy.save();
        carrier.use(policy);
        return policy;
    }

    /**
     * Begins to follow the node's users and members.
     *
     * @param thread may wait for the disk
     */
    public void start(Authenticator authenticator, Supplier<NodeStatus> status, EventThread thread) {
        synchronized (this) {
            node = new RunningNode(authenticator, status);
        }
        thread.schedule(CHECK_INTERVAL_NANOS, () -> checkPeriodically(thread));
    }

    // ---- handshakes

    @Override
    public synchronized boolean wantsProof() {
        refresh();
        return !keyring.hashes().isEmpty();
    }

    @Override
    public synchronized boolean mayConnectWithoutProof() {
        return isJoining || inForce() == PeerProof.NONE;
    }

    @Override
    public synchronized void connectedWithoutProof(String peer) {
        abilities.remove(peer);
        if (isJoining && abilities.isEmpty()) {
            required = PeerProof.NONE;
        }
    }

    @Override
    public synchronized void admitWithoutProof(InboundLink link) throws Refusal {
        refresh();
        if (inForce() != PeerProof.NONE) {
            throw new Refusal(ADVICE);
        }
        links.put(link, Map.of());
    }

    @Override
    public synchronized List<byte[]> prove(String peer, byte[] transcript) {
        return keyring.hashesFor(abilities.getOrDefault(peer, Map.of()).keySet()).stream()
                .map(hash -> claim(hash, keyring.password(hash)).seal(Sender.CONNECTS, transcript))
                .toList();
    }

    @Override
    public synchronized List<byte[]> admit(InboundLink link, String peer, List<byte[]> proofs, byte[] transcript)
            throws Refusal {
        refresh();
        int bucket = LoginThrottle.bucket(link.host(), "");
        long now = clock.getAsLong() - openedAt;
        if (throttle.delay(bucket, now) > 0) {
            throw new Refusal("too many wrong passwords have come from its host; " + ADVICE);
        }
        List<PasswordClaim> claims = decrypt(proofs, Sender.CONNECTS, transcript);
        Map<String, PeerProof> proved = byHash(claims, PasswordClaim::proof);
        if (claims.isEmpty() || !suffices(proved)) {
            throttle.recordFailure(bucket, now);
            throw new Refusal(
                    inForce() == PeerProof.NONE
                            ? "the two nodes share no password yet, so their link will do without a proof"
                            : ADVICE);
        }
        claims.forEach(keyring::learn);
        links.put(link, proved);
        abilities.put(peer, byHash(claims, PasswordClaim::ability));
        return proved.keySet().stream()
                .map(hash -> claim(hash, "").seal(Sender.ACCEPTS, transcript))
                .toList();
    }

    @Override
    public synchronized void confirm(String peer, List<byte[]> proofs, byte[] transcript) throws Refusal {
        List<PasswordClaim> claims = decrypt(proofs, Sender.ACCEPTS, transcript);
        if (claims.isEmpty()) {
            throw new Refusal("it does not know the cluster's password");
        }
        if (isJoining) {
            required = claims.get(0).required().atMost(PeerProof.HASH);
        }
        abilities.put(peer, byHash(claims, PasswordClaim::ability));
    }

    private PasswordClaim claim(String hash, String password) {
        PeerProof ability = keyring.ability(hash);
        boolean isLostInRestart = ability == PeerProof.HASH && !stored.hashes().contains(hash);
        return new PasswordClaim(hash, password, isLostInRestart ? PeerProof.NONE : ability, inForce());
    }

    /** Returns the claims that were sealed with an accepted password. */
    private List<PasswordClaim> decrypt(List<byte[]> proofs, Sender sender, byte[] transcript) {
        List<String> hashes = keyring.hashes();
        return proofs.stream()
                .limit(PeerKeyring.MAX_CLAIMS)
                .flatMap(proof -> PasswordClaim.open(proof, hashes, sender, transcript).stream())
                .toList();
    }

    private static Map<String, PeerProof> byHash(List<PasswordClaim> claims, Function<PasswordClaim, PeerProof> proof) {
        return claims.stream().collect(Collectors.toMap(PasswordClaim::hash, proof, PeerProof::atMost));
    }

    // ---- the requirement

    private PeerProof inForce() {
        return mayDowngrade ? PeerProof.NONE : required;
    }

    private boolean suffices(Map<String, PeerProof> proved) {
        return !strongest(proved, keyring.hashes()::contains).isBelow(inForce());
    }

    private PeerProof abilityOf(String peer) {
        return strongest(abilities.getOrDefault(peer, Map.of()), keyring::isCurrent);
    }

    private static PeerProof strongest(Map<String, PeerProof> byHash, Predicate<String> counts) {
        return PeerProof.strongest(byHash.entrySet().stream()
                .filter(proof -> counts.test(proof.getKey()))
                .map(Map.Entry::getValue));
    }

    /** Brings the requirement up to date with the users and the members, and closes the links that do not meet it. */
    private void refresh() {
        if (node == null) {
            return;
        }
        // Before the log is replayed, the users may be older than those in the file.
        if (node.authenticator().isCaughtUp()) {
            AclUserTable latest = node.authenticator().table();
            if (users == null || !users.isSame(latest)) {
                users = latest;
                keyring.update(latest);
            }
        }
        NodeStatus status = node.status().get();
        if (keyring.isOpen()) {
            required = PeerProof.NONE;
        }
        if (isMember(status)) {
            isJoining = false;
            if (!keyring.isOpen()) {
                requireWhatAllCanProve(status);
            }
        }
        links.entrySet().removeIf(link -> {
            if (suffices(link.getValue())) {
                return !link.getKey().isOpen();
            }
            link.getKey().close();
            return true;
        });
    }

    private void requireWhatAllCanProve(NodeStatus status) {
        PeerProof common = others(status).stream().map(this::abilityOf).reduce(keyring.ability(), PeerProof::atMost);
        if (required.isBelow(common) && !awaitsUpgrade(status)) {
            required = common;
            LOG.info("peers have to prove {}", common == PeerProof.HASH ? "the hash of a password" : "a password");
        }
        if (users != null && common != PeerProof.NONE && !common.isBelow(required)) {
            keyring.dropFormer();
        }
    }

    private boolean awaitsUpgrade(NodeStatus status) {
        return mayDowngrade
                || (required == PeerProof.NONE && status.configuration().protocol() < MIN_PROTOCOL);
    }

    private static boolean isMember(NodeStatus status) {
        return status.members().stream().anyMatch(member -> member.storeId() == status.storeId());
    }

    private static List<String> others(NodeStatus status) {
        return status.members().stream()
                .filter(member -> member.storeId() != status.storeId())
                .map(MemberInfo::address)
                .toList();
    }

    private void checkPeriodically(EventThread thread) {
        save();
        askMembers();
        thread.schedule(CHECK_INTERVAL_NANOS, () -> checkPeriodically(thread));
    }

    /** Repeats the handshake with the members that keep the requirement down, because a link's handshake may be old or missing. */
    private synchronized void askMembers() {
        if (node == null || users == null || keyring.isOpen()) {
            return;
        }
        NodeStatus status = node.status().get();
        List<String> lacking = others(status).stream()
                .filter(peer -> abilityOf(peer).isBelow(keyring.ability()))
                .toList();
        if (!awaitsUpgrade(status)) {
            lacking.forEach(transport::handshake);
        }
        boolean isProtected = inForce() != PeerProof.NONE && !keyring.hasFormer();
        unprotectedChecks = isProtected || !isMember(status) ? 0 : unprotectedChecks + 1;
        if (unprotectedChecks % CHECKS_PER_REMINDER == CHECKS_PER_REMINDER / 4) {
            LOG.warn(
                    "a node can connect as a peer {}, until {}",
                    inForce() == PeerProof.NONE ? "without a password" : "with a former password",
                    remedy(status, lacking));
        }
    }

    private String remedy(NodeStatus status, List<String> lacking) {
        if (keyring.ability().isBelow(required) || keyring.ability() == PeerProof.NONE) {
            return "all nodes are started with a password (--auth-file)";
        }
        return awaitsUpgrade(status)
                ? "all members are upgraded, and the cluster uses version " + MIN_PROTOCOL + " of the peer protocol"
                : "this node and these members run with the same password (--auth-file), or they are removed: "
                        + String.join(", ", lacking);
    }

    // ---- the file

    /** Stores the requirement and the passwords, if they have changed. Waits for the disk. */
    public void save() {
        synchronized (fileLock) {
            PeerPasswordFile current = currentFile();
            try {
                if (!current.equals(stored)) {
                    current.write(disk);
                    stored = current;
                }
                isFailureLogged = false;
            } catch (IOException e) {
                if (!isFailureLogged) {
                    LOG.warn("can't write the file {}; retrying: {}", PeerPasswordFile.NAME, IoErrors.describe(e));
                }
                isFailureLogged = true;
            }
        }
    }

    private synchronized PeerPasswordFile currentFile() {
        refresh();
        return new PeerPasswordFile(inForce(), keyring.hashes());
    }
}
