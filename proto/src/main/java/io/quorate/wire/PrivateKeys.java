package io.quorate.wire;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Map;

/** Reads a private key in the formats PKCS#8, PKCS#1 and SEC1. Errors never quote the key. */
final class PrivateKeys {

    /** A signature algorithm for each supported kind of key. */
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private PrivateKeys() {}

    /** Reads a private key, and checks that it matches the certificate's public key. */
    static PrivateKey read(PemFile file, PublicKey pair, Path certificate)
            throws CertificateFileException {
        PemFile.Block block =
                file.blocks().stream()
                        .filter(each -> each.label().endsWith("PRIVATE KEY"))
                        .findFirst()
                        .orElseThrow(() -> file.problem("holds no private key in PEM format"));
        if (block.label().startsWith("ENCRYPTED") || block.body().contains(",ENCRYPTED")) {
            throw file.problem("the key is encrypted; decrypt it with 'openssl pkey'");
        }
        if (!SIGNATURES.containsKey(pair.getAlgorithm())) {
            throw new CertificateFileException(
                    certificate,
                    "its key is " + pair.getAlgorithm() + "; use RSA, ECDSA or Ed25519");
        }
        String mismatch = "the key does not fit the first certificate in " + certificate;
        try {
            boolean isPkcs8 = block.label().equals("PRIVATE KEY");
            byte[] pkcs8 = isPkcs8 ? block.bytes() : pkcs8(block.bytes(), pair);
            var spec = new PKCS8EncodedKeySpec(pkcs8);
            PrivateKey key = KeyFactory.getInstance(pair.getAlgorithm()).generatePrivate(spec);
            if (matches(key, pair)) return key;
        } catch (GeneralSecurityException | IllegalArgumentException cause) {
            throw file.problem(mismatch + ": it is no valid " + pair.getAlgorithm() + " key");
        }
        throw file.problem(mismatch);
    }

    private static boolean matches(PrivateKey key, PublicKey pair) throws GeneralSecurityException {
        var signature = Signature.getInstance(SIGNATURES.get(pair.getAlgorithm()));
        signature.initSign(key);
        signature.update(pair.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(pair);
        signature.update(pair.getEncoded());
        return signature.verify(signed);
    }

    /**
     * Wraps a PKCS#1 or SEC1 key as PKCS#8, the only format that the JDK reads. PKCS#8 needs an
     * algorithm identifier before the key (RFC 5208, section 5); it is copied from the public key
     * (RFC 5280, section 4.1).
     */
    private static byte[] pkcs8(byte[] key, PublicKey pair) {
        byte[] info = pair.getEncoded();
        int start = info[1] < 0 ? 2 + (info[1] & 0x7f) : 2;
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) out.writeBytes(new byte[] {(byte) 0x82, (byte) (length >> 8)});
        else if (length > 0x7f) out.write(0x81);
        out.write(length);
        for (byte[] part : parts) out.writeBytes(part);
        return out.toByteArray();
    }
}
