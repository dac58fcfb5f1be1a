package dev.huck.common;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.spec.ECParameterSpec;
import java.util.HexFormat;

/** Wraps RSA and EC private keys in PKCS #8 (RFC 5208), the only encoding of them that JDK 17 parses. */
final class Pkcs8Encoder {
    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int NULL = 0x05;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int SEQUENCE = 0x30;

    /** The object identifier 1.2.840.113549.1.1.1. */
    private static final String RSA_ENCRYPTION = "2a864886f70d010101";

    /** The object identifier 1.2.840.10045.2.1. */
    private static final String EC_PUBLIC_KEY = "2a8648ce3d0201";

    private Pkcs8Encoder() {}

    /** Wraps an RSA key in PKCS #1 ({@code BEGIN RSA PRIVATE KEY}). */
    static byte[] fromPkcs1(byte[] key) {
        return wrap(RSA_ENCRYPTION, der(NULL), key);
    }

    /** Wraps an EC key in SEC 1 ({@code BEGIN EC PRIVATE KEY}). */
    static byte[] fromSec1(byte[] key, ECParameterSpec curve) throws GeneralSecurityException {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(curve);
        try {
            return wrap(EC_PUBLIC_KEY, parameters.getEncoded(), key);
        } catch (IOException e) {
            throw new GeneralSecurityException("the key's curve can't be encoded", e);
        }
    }

    private static byte[] wrap(String algorithm, byte[] parameters, byte[] key) {
        byte[] version = der(INTEGER, new byte[] {0});
        byte[] identifier = der(OBJECT_IDENTIFIER, HexFormat.of().parseHex(algorithm));
        return der(SEQUENCE, version, der(SEQUENCE, identifier, parameters), der(OCTET_STRING, key));
    }

    /** Encodes one DER value: its tag, its length, and its parts. */
    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(tag);
        int length = content.size();
        int lengthBytes = Math.max(1, (BigInteger.valueOf(length).bitLength() + 7) / 8);
        if (length >= 0x80) {
            value.write(0x80 | lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            value.write(length >>> (8 * i));
        }
        value.writeBytes(content.toByteArray());
        return value.toByteArray();
    }
}
