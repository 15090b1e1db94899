package io.quorate.adapter.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Certificate fingerprints: SHA-256, in lower-case hex. A CA signs only a certificate's body. So
 * anyone can change a fingerprint by re-encoding the unsigned part, or by replacing an ECDSA
 * signature (r, s) with the equally valid (r, n - s). A revocation must match all these variants.
 */
final class Fingerprints {

    /** The tags of DER (X.690). */
    private static final int INTEGER = 0x02;

    private static final int BIT_STRING = 0x03;
    private static final int SEQUENCE = 0x30;
    private static final byte VERSION = (byte) 0xA0;

    /** The common prefix of the OIDs of all ECDSA signature algorithms. */
    private static final String ECDSA_OIDS = "1.2.840.10045.4.";

    /**
     * The order n of each supported elliptic curve. It turns an ECDSA signature (r, s) into the
     * equally valid (r, n - s). Every order is tried, because the CA's curve is unknown.
     */
    private static final List<BigInteger> ORDERS =
            Stream.of("secp256r1", "secp384r1", "secp521r1").map(Fingerprints::order).toList();

    private Fingerprints() {}

    private static BigInteger order(String curve) {
        try {
            var parameters = AlgorithmParameters.getInstance("EC");
            parameters.init(new ECGenParameterSpec(curve));
            return parameters.getParameterSpec(ECParameterSpec.class).getOrder();
        } catch (GeneralSecurityException everyPlatformHasIt) {
            throw new IllegalStateException(everyPlatformHasIt);
        }
    }

    /** The SHA-256 of the certificate's exact bytes. Other encodings of it hash differently. */
    static String of(X509Certificate certificate) {
        try {
            return sha256(certificate.getEncoded());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * The fingerprints of all equivalent encodings of a verified certificate. Anyone can re-encode
     * a certificate, so the presented encoding may differ from the one that the CA issued.
     */
    static List<String> ofAllForms(X509Certificate certificate) {
        try {
            byte[] body = certificate.getTBSCertificate();
            byte[] algorithm = signatureAlgorithm(body);
            List<String> all = new ArrayList<>(List.of(of(certificate)));
            for (byte[] signature : signatures(certificate)) {
                byte[] bits = encode(BIT_STRING, new byte[1], signature);
                all.add(sha256(encode(SEQUENCE, body, algorithm, bits)));
            }
            return all.stream().distinct().toList();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Reads a certificate body's signature algorithm, the field after the serial number. */
    private static byte[] signatureAlgorithm(byte[] body) {
        ByteBuffer fields = content(ByteBuffer.wrap(body));
        if (fields.get(0) == VERSION) content(fields);
        content(fields);
        return encode(SEQUENCE, bytes(content(fields)));
    }

    private static List<byte[]> signatures(X509Certificate certificate) {
        byte[] shown = certificate.getSignature();
        if (!certificate.getSigAlgOID().startsWith(ECDSA_OIDS)) return List.of(shown);
        ByteBuffer pair = content(ByteBuffer.wrap(shown));
        byte[] r = encode(INTEGER, new BigInteger(1, bytes(content(pair))).toByteArray());
        var s = new BigInteger(1, bytes(content(pair)));
        return Stream.concat(Stream.of(s), ORDERS.stream().map(n -> n.subtract(s)))
                .filter(each -> each.signum() > 0)
                .map(each -> encode(SEQUENCE, r, encode(INTEGER, each.toByteArray())))
                .toList();
    }

    /** Consumes the next DER element, and returns its content without tag and length. */
    private static ByteBuffer content(ByteBuffer from) {
        from.get();
        int length = Byte.toUnsignedInt(from.get());
        if (length >= 0x80) {
            int digits = length - 0x80;
            length = 0;
            for (int i = 0; i < digits; i++) length = length << 8 | Byte.toUnsignedInt(from.get());
        }
        ByteBuffer content = from.slice(from.position(), length);
        from.position(from.position() + length);
        return content;
    }

    private static byte[] bytes(ByteBuffer content) {
        byte[] bytes = new byte[content.remaining()];
        content.get(bytes);
        return bytes;
    }

    private static byte[] encode(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        int digits = length < 0x80 ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
        out.write(digits == 0 ? length : 0x80 + digits);
        for (int i = digits - 1; i >= 0; i--) out.write(length >> (8 * i));
        for (byte[] part : parts) out.writeBytes(part);
        return out.toByteArray();
    }

    private static String sha256(byte[] encoded) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(encoded));
    }
}
