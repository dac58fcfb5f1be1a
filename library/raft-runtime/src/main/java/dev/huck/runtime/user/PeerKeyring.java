package dev.huck.runtime.user;

import dev.huck.common.Texts;
import dev.huck.raft.api.HuckException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The passwords that this node accepts from peers. The <em>current</em> ones are its startup password and those of the
 * administrators in the ACL. A <em>former</em> one has been current, and a member may know no newer one yet. Not thread-safe.
 */
final class PeerKeyring {
    /** Limits the guesses in one handshake. */
    static final int MAX_CLAIMS = 8;

    /** The accepted forms of the startup password, by hash. */
    private final Map<String, String> own = new LinkedHashMap<>();

    /**
     * The passwords that peers have proved, by hash. While the password is being changed, a node may know only its own, so the
     * other nodes answer it with that password.
     */
    private final Map<String, String> learned = new LinkedHashMap<>();

    private List<String> aclHashes = List.of();
    private List<String> formerHashes;
    private boolean isOpen;

    /** @param storedHashes the hashes that the node accepted before its start */
    PeerKeyring(Optional<String> startupPassword, List<String> storedHashes) {
        startupPassword.stream()
                .flatMap(password -> Stream.of(password, Texts.trimmed(password)))
                .filter(form -> !form.isEmpty())
                .forEach(this::addOwn);
        formerHashes = storedHashes.stream().filter(hash -> !isCurrent(hash)).toList();
    }

    private void addOwn(String password) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > PasswordClaim.MAX_PASSWORD_BYTES) {
            throw new HuckException.StartFailed(
                    "ERR nodes can't prove a password of more than " + PasswordClaim.MAX_PASSWORD_BYTES
                            + " bytes to each other: choose a shorter one, or give all nodes a secret (--peer-secret-file)",
                    null);
        }
        own.put(PasswordHashes.hash(bytes), password);
    }

    /** Takes the current passwords from the users. */
    void update(AclUserTable users) {
        AclUser defaultUser = users.get(AclUser.DEFAULT);
        List<AclUser> administrators = Stream.concat(users.users().values().stream(), Stream.ofNullable(defaultUser))
                .filter(user -> user.isOn() && user.mayChangeUsers())
                .toList();
        // The newest password of the default user comes first, because a peer is most likely to have that one.
        List<String> all = new ArrayList<>();
        administrators.forEach(user -> all.addAll(user.passwords()));
        Collections.reverse(all);
        List<String> before = hashes();
        aclHashes = all.stream().distinct().toList();
        formerHashes = before.stream().filter(hash -> !isCurrent(hash)).toList();
        isOpen = (defaultUser == null && own.isEmpty())
                || administrators.stream().anyMatch(AclUser::noPassword);
    }

    /** Whether a client needs no password to get all rights, so that a proof would protect nothing. */
    boolean isOpen() {
        return isOpen;
    }

    boolean isCurrent(String hash) {
        return own.containsKey(hash) || aclHashes.contains(hash);
    }

    boolean hasFormer() {
        return !formerHashes.isEmpty();
    }

    void dropFormer() {
        formerHashes.forEach(learned::remove);
        formerHashes = List.of();
    }

    /** Returns the hashes of all accepted passwords. */
    List<String> hashes() {
        return distinct(Stream.of(own.keySet(), aclHashes, formerHashes)).toList();
    }

    /** Returns the hashes to try with a peer that has shown these hashes before. */
    List<String> hashesFor(Collection<String> shown) {
        List<String> accepted = hashes();
        List<String> newest = aclHashes.stream().limit(2).toList();
        return distinct(Stream.of(own.keySet(), newest, learned.keySet(), shown, accepted))
                .filter(accepted::contains)
                .limit(MAX_CLAIMS)
                .toList();
    }

    private static Stream<String> distinct(Stream<Collection<String>> hashes) {
        return hashes.flatMap(Collection::stream).distinct();
    }

    /** Returns the password with this hash; empty if this node does not know it. */
    String password(String hash) {
        return own.getOrDefault(hash, learned.getOrDefault(hash, ""));
    }

    void learn(PasswordClaim claim) {
        if (claim.proof() == PeerProof.PASSWORD
                && claim.password().getBytes(StandardCharsets.UTF_8).length <= PasswordClaim.MAX_PASSWORD_BYTES) {
            learned.put(claim.hash(), claim.password());
        }
    }

    /** Returns what this node could prove of a password after a restart; nothing of a former password. */
    PeerProof ability(String hash) {
        if (own.containsKey(hash)) {
            return PeerProof.PASSWORD;
        }
        return aclHashes.contains(hash) ? PeerProof.HASH : PeerProof.NONE;
    }

    /** Returns the strongest proof that this node could give after a restart. */
    PeerProof ability() {
        return PeerProof.strongest(hashes().stream().map(this::ability));
    }
}
