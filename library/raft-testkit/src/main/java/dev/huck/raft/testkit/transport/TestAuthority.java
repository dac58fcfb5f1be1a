package dev.huck.raft.testkit.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/** A certificate authority that writes PEM files. The JDK has no API for that, so this class encodes X.509 itself. */
final class TestAuthority {
    private static final int SEQUENCE = 0x30;
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] VERSION_3 = HEX.parseHex("a003020102");
    private static final byte[] ECDSA_WITH_SHA256 = HEX.parseHex("300a06082a8648ce3d040302");
    private static final byte[] IS_AUTHORITY = HEX.parseHex("300f0603551d130101ff040530030101ff");
    /** A subject alternative name that lacks only the four bytes of its IPv4 address. */
    private static final String ADDRESS_EXTENSION = "300f0603551d11040830068704";

    /** All authorities have one name, because Java presents a certificate only to those who know its issuer's name. */
    private static final String NAME = "CN=test authority";

    private final Path folder;
    private final KeyPair keys;
    private int serial;

    /** The files of a certificate and its private key. */
    record Identity(Path certificate, Path key) {}

    TestAuthority(Path folder) throws IOException, GeneralSecurityException {
        this.folder = Files.createDirectories(folder);
        this.keys = newKeys();
        write(certificate(), "CERTIFICATE", sign(NAME, keys, IS_AUTHORITY));
    }

    /** Returns the file with the authority's own certificate. */
    Path certificate() {
        return folder.resolve("authority.crt");
    }

    /** Issues a certificate for the host 127.0.0.x. */
    Identity issue(int x) throws IOException, GeneralSecurityException {
        KeyPair own = newKeys();
        Identity files = new Identity(folder.resolve(serial + ".crt"), folder.resolve(serial + ".key"));
        byte[] host = HEX.parseHex(ADDRESS_EXTENSION + "7f0000" + HEX.toHexDigits((byte) x));
        write(files.certificate(), "CERTIFICATE", sign("CN=node " + serial, own, host));
        write(files.key(), "PRIVATE KEY", own.getPrivate().getEncoded());
        return files;
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private byte[] sign(String subject, KeyPair certified, byte[] extension) throws GeneralSecurityException {
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        byte[] signed = der(
                SEQUENCE,
                VERSION_3,
                der(0x02, BigInteger.valueOf(++serial).toByteArray()),
                ECDSA_WITH_SHA256,
                new X500Principal(NAME).getEncoded(),
                der(SEQUENCE, time(now.minusDays(1)), time(now.plusYears(1))),
                new X500Principal(subject).getEncoded(),
                certified.getPublic().getEncoded(),
                der(0xa3, der(SEQUENCE, extension)));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(signed);
        return der(SEQUENCE, signed, ECDSA_WITH_SHA256, der(0x03, new byte[1], signature.sign()));
    }

    private static byte[] time(ZonedDateTime time) {
        return der(
                0x17,
                DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").format(time).getBytes(US_ASCII));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static void write(Path file, String kind, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(file, "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }
}
