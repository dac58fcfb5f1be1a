package dev.huck.common;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file in PEM, the text format in which openssl and most certificate authorities write certificates and keys. Error
 * messages name the file and, where possible, the command that converts it.
 */
public record Pem(Path file, byte[] content) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    /**
     * The key algorithms to try. A PKCS #8 key names its algorithm, but the JDK needs the name before it parses the
     * key.
     */
    private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA");

    /** Reads a PEM file, without parsing it yet. */
    public static Pem read(Path file) throws IOException {
        try {
            return new Pem(file, Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + file, e);
        } catch (AccessDeniedException e) {
            throw new IOException("this node may not read " + file, e);
        } catch (IOException e) {
            throw new IOException(file + " can't be read: " + e.getMessage(), e);
        }
    }

    /** Returns all certificates, at least one, in the file's order. */
    public List<X509Certificate> certificates() throws GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        Matcher block = blocks();
        while (block.find()) {
            if (block.group(1).equals("CERTIFICATE")) {
                found.add(certificate(bytes(block)));
            }
        }
        if (found.isEmpty()) {
            throw new CertificateException(
                    file + " contains no certificate in PEM (BEGIN CERTIFICATE)" + binaryFormatHint());
        }
        return found;
    }

    private X509Certificate certificate(byte[] bytes) throws CertificateException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
        } catch (CertificateException e) {
            throw new CertificateException(file + " contains a damaged certificate: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the private key, after checking that it belongs to the given certificate. Without this check, a mismatch
     * would only show in the first handshake.
     */
    public PrivateKey keyOf(Pem certified) throws GeneralSecurityException {
        PublicKey publicKey = certified.certificates().get(0).getPublicKey();
        PrivateKey key = key(publicKey);
        if (key == null || !matchesPublicKey(key, publicKey)) {
            throw new InvalidKeyException(
                    "the private key in " + file + " does not belong to the first certificate in " + certified.file);
        }
        return key;
    }

    static boolean matchesPublicKey(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> key.getAlgorithm();
        };
        byte[] text = {1, 2, 3, 4};
        Signature signature = Signature.getInstance(algorithm);
        try {
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false; // the keys use different algorithms or curves
        }
    }

    /** Returns the file's first private key; null for a SEC 1 key if the certificate has no curve to complete it. */
    private @Nullable PrivateKey key(PublicKey certified) throws GeneralSecurityException {
        Matcher block = blocks();
        while (block.find()) {
            String kind = block.group(1);
            if (kind.equals("PRIVATE KEY")) {
                return parsePkcs8(bytes(block));
            }
            if (kind.equals("ENCRYPTED PRIVATE KEY") || block.group(2).contains("ENCRYPTED")) {
                throw new InvalidKeySpecException(file
                        + " is protected by a password, which a node can't ask for; convert it, and let only the node"
                        + " read the result: " + conversionCommand());
            }
            if (kind.equals("RSA PRIVATE KEY")) {
                return parsePkcs8(Pkcs8Encoder.fromPkcs1(bytes(block)));
            }
            if (kind.equals("EC PRIVATE KEY")) {
                return certified instanceof ECKey curve
                        ? parsePkcs8(Pkcs8Encoder.fromSec1(bytes(block), curve.getParams()))
                        : null;
            }
            if (kind.endsWith(" PRIVATE KEY")) {
                throw new InvalidKeySpecException(file + " contains a kind of key that TLS here does not use (BEGIN "
                        + kind + "); take an EC or RSA key from openssl");
            }
        }
        throw new InvalidKeySpecException(
                file + " contains no private key in PEM (BEGIN PRIVATE KEY)" + binaryFormatHint());
    }

    /** Returns advice if the file begins like DER, with a sequence, and otherwise an empty string. */
    private String binaryFormatHint() {
        return content.length > 0 && content[0] == 0x30
                ? "; DER and PKCS #12 files must be converted to PEM, with openssl x509, pkey or pkcs12"
                        + "; a node also takes PKCS #12 with --tls-keystore and --tls-truststore"
                : "";
    }

    private String conversionCommand() {
        return "openssl pkcs8 -topk8 -nocrypt -in " + file + " -out new.key";
    }

    private PrivateKey parsePkcs8(byte[] bytes) throws GeneralSecurityException {
        PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(bytes);
        for (String kind : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(kind).generatePrivate(encoded);
            } catch (InvalidKeySpecException e) {
                // The key uses another algorithm, or is damaged: try the next algorithm.
            }
        }
        throw new InvalidKeySpecException(file
                + " contains a private key that is damaged, or of a kind that TLS here does not use; take EC or RSA");
    }

    private Matcher blocks() {
        // PEM is ASCII, so removing the zero bytes decodes UTF-16, which PowerShell's redirection writes.
        return BLOCK.matcher(new String(content, StandardCharsets.ISO_8859_1).replace("\0", ""));
    }

    private byte[] bytes(Matcher block) throws CertificateException {
        try {
            return Base64.getMimeDecoder().decode(block.group(2).strip());
        } catch (IllegalArgumentException e) {
            throw new CertificateException(file + " is damaged: " + e.getMessage(), e);
        }
    }
}
