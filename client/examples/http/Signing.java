// SPDX-License-Identifier: Apache-2.0
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a client generated from openapi.json lacks: a request's token, a family code, and a kindergarten's record. It
 * needs Java 17 or later, and no libraries. Each command prints JSON, and sends nothing.
 */
public class Signing {
    static final String USAGE = """
        usage: java Signing.java code
               java Signing.java token KEY_FILE METHOD PATH [BODY]
               java Signing.java vacancy KEY_FILE CLUSTER CLOCK REQUEST_ID ACTOR KINDERGARTEN BIRTH_YEAR PLACES""";
    static final String[] DAMM = {"0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
        "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"};
    static final HexFormat HEX = HexFormat.of();

    /** Returns the code that the family keeps, and its hash, which goes into the application. */
    static String newFamilyCode() throws Exception {
        byte[] secret = new byte[16];
        new SecureRandom().nextBytes(secret);
        String decimal = new BigInteger(1, secret).toString(), digits = "0".repeat(39 - decimal.length()) + decimal;
        int check = 0;
        for (char digit : digits.toCharArray()) check = DAMM[check].charAt(digit - '0') - '0';
        return "{\"code\":\"%s\",\"secret_hash\":\"%s\"}".formatted(digits + check, HEX.formatHex(sha256(secret)));
    }

    /** Java cannot derive an Ed25519 public key from a private one, so this generates the pair again from its seed. */
    static KeyPair readKey(String path) throws Exception {
        Matcher pem = Pattern.compile("BEGIN PRIVATE KEY-----\\s+(\\S{64})\\s+-----END")
            .matcher(Files.readString(Path.of(path), ISO_8859_1));
        if (!pem.find()) throw new IllegalArgumentException(path + " is not an Ed25519 private key");
        byte[] der = Base64.getDecoder().decode(pem.group(1));
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        generator.initialize(255, new SecureRandom() {
            @Override
            public void nextBytes(byte[] out) {
                System.arraycopy(der, der.length - 32, out, 0, 32);
            }
        });
        return generator.generateKeyPair();
    }

    /**
     * Returns the token for `Kezek-Partner: TOKEN` or `Authorization: Staff TOKEN`. PATH includes the query, and PATH
     * and BODY must be exactly what is sent. PATH is percent-encoded, so it needs no escapes. BODY may be null.
     */
    static String token(KeyPair key, String method, String path, String body) throws Exception {
        byte[] der = key.getPublic().getEncoded();
        String x = url64(Arrays.copyOfRange(der, der.length - 32, der.length));
        String header = "{\"alg\":\"EdDSA\",\"jwk\":{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"" + x + "\"}}";
        String hash = body == null ? "" : ",\"body_sha256\":\"" + url64(sha256(body.getBytes(UTF_8))) + "\"";
        String payload = "{\"method\":\"%s\",\"path\":\"%s\",\"iat\":%s%s}"
            .formatted(method, path, System.currentTimeMillis() / 1000, hash);
        String text = url64(header.getBytes(UTF_8)) + "." + url64(payload.getBytes(UTF_8));
        return text + "." + url64(sign(key, text.getBytes(UTF_8)));
    }

    /**
     * Returns the body of POST /api/v1/vacancies, for the ordinary queue. CLUSTER, CLOCK and ACTOR come from
     * GET /api/v1/staff. The schema `KindergartenRecord` gives the layout, and that of the other two records.
     */
    static String vacancy(KeyPair key, String cluster, long clock, String requestId, int actor, int kindergarten,
            short birthYear, int places) throws Exception {
        byte[] record = ByteBuffer.allocate(43).order(ByteOrder.LITTLE_ENDIAN).put(new byte[] {2, 14, 2, 0})
            .putLong(clock).put(HEX.parseHex(requestId)).putInt(actor)
            .putInt(kindergarten).putShort(birthYear).put((byte) 0).putInt(places).array();
        byte[] signature = sign(key, "kezek command v1\n".getBytes(UTF_8), HEX.parseHex(cluster), record);
        Base64.Encoder base64 = Base64.getEncoder();
        return "{\"record\":\"%s\",\"key\":\"%s\",\"signature\":\"%s\"}".formatted(base64.encodeToString(record),
            base64.encodeToString(key.getPublic().getEncoded()), base64.encodeToString(signature));
    }

    static byte[] sign(KeyPair key, byte[]... parts) throws Exception {
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(key.getPrivate());
        for (byte[] part : parts) signature.update(part);
        return signature.sign();
    }

    static byte[] sha256(byte[] bytes) throws Exception {
        return MessageDigest.getInstance("SHA-256").digest(bytes);
    }

    static String url64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    public static void main(String[] words) throws Exception {
        switch (words.length == 0 ? "" : words[0] + "/" + (words.length - 1)) {
            case "code/0" -> System.out.println(newFamilyCode());
            case "token/3", "token/4" -> System.out.println(
                '"' + token(readKey(words[1]), words[2], words[3], words.length == 5 ? words[4] : null) + '"');
            case "vacancy/8" -> System.out.println(vacancy(readKey(words[1]), words[2], Long.parseLong(words[3]),
                words[4], Integer.parseUnsignedInt(words[5]), Integer.parseUnsignedInt(words[6]),
                Short.parseShort(words[7]), Integer.parseInt(words[8])));
            default -> {
                System.err.println(USAGE);
                System.exit(2);
            }
        }
    }
}
