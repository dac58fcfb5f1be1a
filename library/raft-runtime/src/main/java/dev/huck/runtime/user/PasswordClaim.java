package dev.huck.runtime.user;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What a node tells a peer in a handshake, encrypted with a key that follows from a password's hash and the handshake.
 *
 * <p>A node knows most passwords only by their SHA-256 hashes, so it can check nothing but the password itself. As in SCRAM
 * (RFC 5802), the prover therefore sends the password in a form that only a holder of the hash can read. The hash alone, as a
 * backup has it, does not make a {@link PeerProof#PASSWORD}.
 *
 * @param password empty if the sender shows only the hash
 * @param ability what the sender could prove of this password after a restart
 * @param required the proof that the sender requires
 */
@SuppressWarnings("EnumOrdinal") // The order of PeerProof is part of the protocol.
record PasswordClaim(String hash, String password, PeerProof ability, PeerProof required) {
    /** With this limit, all claims of a node fit into one message of the handshake. */
    static final int MAX_PASSWORD_BYTES = 1024;

    private static final int LABEL_BYTES = 32;
    private static final int HEADER_BYTES = 4;
    /** Hides the password's length. */
    private static final int PADDING_BYTES = 64;

    /** The sender's side of the connection, which keeps a claim from being sent back. */
    enum Sender {
        CONNECTS,
        ACCEPTS
    }

    PeerProof proof() {
        return PasswordHashes.hash(password.getBytes(UTF_8)).equals(hash) && !password.isEmpty()
                ? PeerProof.PASSWORD
                : PeerProof.HASH;
    }

    /** Returns a label by which the receiver finds the hash, followed by the encrypted claim. */
    byte[] seal(Sender sender, byte[] transcript) {
        byte[] text = password.getBytes(UTF_8);
        ByteBuffer plain = ByteBuffer.allocate(HEADER_BYTES + (text.length / PADDING_BYTES + 1) * PADDING_BYTES)
                .put((byte) ability.ordinal())
                .put((byte) required.ordinal())
                .putShort((short) text.length)
                .put(text);
        try {
            byte[] sealed =
                    cipher(Cipher.ENCRYPT_MODE, hash, sender, transcript).doFinal(plain.array());
            return ByteBuffer.allocate(LABEL_BYTES + sealed.length)
                    .put(derive("label", hash, sender, transcript))
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256 and AES/GCM", e);
        }
    }

    /** Returns the claim, if it is intact and was sealed for this handshake with one of the hashes. */
    static Optional<PasswordClaim> open(byte[] sealed, Collection<String> hashes, Sender sender, byte[] transcript) {
        try {
            for (String hash : hashes) {
                if (MessageDigest.isEqual(
                        derive("label", hash, sender, transcript), Arrays.copyOf(sealed, LABEL_BYTES))) {
                    return Optional.of(parse(
                            hash,
                            cipher(Cipher.DECRYPT_MODE, hash, sender, transcript)
                                    .doFinal(sealed, LABEL_BYTES, sealed.length - LABEL_BYTES)));
                }
            }
            return Optional.empty();
        } catch (GeneralSecurityException | RuntimeException malformed) {
            return Optional.empty();
        }
    }

    private static PasswordClaim parse(String hash, byte[] plain) {
        List<PeerProof> proofs = List.of(PeerProof.values());
        String password = new String(plain, HEADER_BYTES, ByteBuffer.wrap(plain).getShort(2), UTF_8);
        return new PasswordClaim(hash, password, proofs.get(plain[0]), proofs.get(plain[1]));
    }

    /** A key encrypts only one claim, so the nonce can be constant. */
    private static Cipher cipher(int mode, String hash, Sender sender, byte[] transcript)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(derive("key", hash, sender, transcript), "AES"),
                new GCMParameterSpec(128, new byte[12]));
        return cipher;
    }

    private static byte[] derive(String purpose, String hash, Sender sender, byte[] transcript)
            throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(hash.getBytes(UTF_8), "HmacSHA256"));
        mac.update(("peer password " + purpose + " " + sender + "\n").getBytes(UTF_8));
        return mac.doFinal(transcript);
    }

    @Override
    public String toString() {
        return "a claim of " + proof();
    }
}
