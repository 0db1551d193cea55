// SPDX-License-Identifier: Apache-2.0
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A portal of one's own, in Java: what a company does over Kezek's HTTP interface.
 *
 * <pre>
 *     java Portal.java apply TERRITORY BIRTH_YEAR IIN     enters a child, and draws the family's code
 *     java Portal.java show NUMBER                        says where it stands
 *     java Portal.java listen NUMBER                      waits for its turn
 *     java Portal.java claim NUMBER CODE KINDERGARTEN     takes a place
 *     java Portal.java report BIRTH_YEAR PLACES           a kindergarten's staff report free places, signed
 * </pre>
 *
 * KEZEK_PORTAL is the portal's address. KEZEK_KEY is the file of a key, which `kezek --key FILE key show` makes: for
 * `apply` the company's, for `report` that of the member of staff. Java 17 or later. Java has nothing for JSON, so
 * read() finds one member by its name; a real portal takes a library for that.
 */
public class Portal {
    static final String PORTAL = System.getenv().getOrDefault("KEZEK_PORTAL", "http://127.0.0.1:8080");
    static final String[] DAMM = {"0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
        "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"};
    static final byte VACANCY = 14, SIGNED = 2; // docs/reference/ledger-format.md
    static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    static final SecureRandom RANDOM = new SecureRandom();

    static RuntimeException stop(String text) {
        System.err.println(text);
        System.exit(1);
        return new RuntimeException(text);
    }

    /** The member NAME of JSON: a number, or a text without its quotes. */
    static String read(String json, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":(?:\"((?:[^\"\\\\]|\\\\.)*)\"|([^,}\\]]*))").matcher(json);
        return !found.find() ? "" : found.group(1) != null ? found.group(1) : found.group(2);
    }

    // ---- Keys ----

    static String url64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** The key of KEZEK_KEY; null without one. Java makes the public key only beside a new private one, so it "draws" ours. */
    static KeyPair readKey() throws Exception {
        String path = System.getenv("KEZEK_KEY");
        if (path == null) return null;
        byte[] der = Base64.getMimeDecoder().decode(Files.readString(Path.of(path)).replaceAll("-----.*-----", ""));
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        generator.initialize(255, new SecureRandom() {
            @Override
            public void nextBytes(byte[] out) {
                System.arraycopy(der, der.length - 32, out, 0, 32);
            }
        });
        return generator.generateKeyPair();
    }

    static byte[] sign(KeyPair key, byte[]... parts) throws Exception {
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(key.getPrivate());
        for (byte[] part : parts) signature.update(part);
        return signature.sign();
    }

    /** Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST. */
    static String signedLine(KeyPair key, String method, String path, String body) throws Exception {
        byte[] der = key.getPublic().getEncoded();
        String x = url64(Arrays.copyOfRange(der, der.length - 32, der.length));
        String header = "{\"alg\":\"EdDSA\",\"jwk\":{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"" + x + "\"}}";
        String bodyHash = body == null ? ""
            : ",\"body_sha256\":\"" + url64(MessageDigest.getInstance("SHA-256").digest(body.getBytes("UTF-8"))) + "\"";
        String payload = String.format("{\"method\":\"%s\",\"path\":\"%s\",\"iat\":%d%s}",
            method, path, System.currentTimeMillis() / 1000, bodyHash);
        String text = url64(header.getBytes()) + "." + url64(payload.getBytes());
        return text + "." + url64(sign(key, text.getBytes()));
    }

    // ---- The interface ----

    static String drawRequest() {
        byte[] request = new byte[16];
        RANDOM.nextBytes(request);
        return HexFormat.of().formatHex(request);
    }

    /** Asks the portal. Without an answer it asks again with the same key, and the portal acts on each key once. */
    static String call(String method, String path, String body, String requestId, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(PORTAL + path)).timeout(Duration.ofSeconds(30))
            .method(method, body == null ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body))
            .headers("Accept-Language", "en", "Content-Type", "application/json", "Idempotency-Key", requestId);
        if (headers.length > 0) request.headers(headers);
        for (int tries = 0; tries < 20; tries++) {
            long wait = 1;
            try {
                HttpResponse<String> answer = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
                int status = answer.statusCode();
                if (status < 300) return answer.body();
                if (status < 502 || status > 504)
                    throw stop(read(answer.body(), "title") + " (" + read(answer.body(), "type") + ": " + read(answer.body(), "detail") + ")");
                wait = answer.headers().firstValueAsLong("Retry-After").orElse(1);
            } catch (java.io.IOException lost) { /* again */ }
            Thread.sleep(1000 * wait);
        }
        throw stop("no answer from the portal");
    }

    static void apply(String territory, String birthYear, String iin) throws Exception {
        byte[] bytes = new byte[16]; // the family's code …
        RANDOM.nextBytes(bytes);
        String digits = String.format("%039d", new BigInteger(1, bytes));
        int check = 0;
        for (char digit : digits.toCharArray()) check = DAMM[check].charAt(digit - '0') - '0';
        String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)); // … and what the queue keeps of it

        String path = "/api/v1/applications";
        KeyPair key = readKey();
        String child = String.format("{\"territory\":%s,\"birth_year\":%s,\"kind\":\"ordinary\",\"iin\":\"%s\",\"secret_hash\":\"%s\"}",
            territory, birthYear, iin, hash);
        String[] company = key == null ? new String[0] : new String[] {"Kezek-Partner", signedLine(key, "POST", path, child)};
        String entered = call("POST", path, child, drawRequest(), company);
        System.out.printf("application %s, position %s, code %s%d%n", read(entered, "application"), read(entered, "position"), digits, check);
    }

    static void show(String number) throws Exception {
        String child = call("GET", "/api/v1/applications/" + number, null, drawRequest());
        System.out.printf("application %s is %s, position %s%n", number, read(child, "state"), read(child, "position"));
    }

    static void listen(String number) throws Exception {
        call("GET", "/api/v1/applications/" + number, null, drawRequest()); // ends if there is none
        HttpRequest request = HttpRequest.newBuilder(URI.create(PORTAL + "/api/v1/events?application=" + number)).build();
        for (;; Thread.sleep(1000)) { // a connection may end at any time; the next one tells the present state again
            try (var lines = CLIENT.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
                var called = lines.filter(line -> line.startsWith("data: {") && read(line, "state").equals("called")).findFirst();
                if (called.isEmpty()) continue;
                System.out.printf("application %s is called, until %s%n", number, read(called.get(), "last_day"));
                System.exit(0);
            } catch (java.io.IOException | java.io.UncheckedIOException lost) { /* again */ }
        }
    }

    static void claim(String number, String code, String kindergarten) throws Exception {
        String taken = call("POST", "/api/v1/applications/" + number + "/claim", "{\"kindergartens\":[" + kindergarten + "]}",
            drawRequest(), "Authorization", "Receipt " + code);
        System.out.printf("kindergarten %s, papers until %s%n", read(taken, "kindergarten"), read(taken, "last_day"));
    }

    static void report(String birthYear, String places) throws Exception {
        KeyPair key = readKey();
        if (key == null) throw stop("KEZEK_KEY is missing");
        String staff = call("GET", "/api/v1/staff", null, drawRequest(), "Authorization", "Staff " + signedLine(key, "GET", "/api/v1/staff", null));
        Matcher actor = Pattern.compile("\\{[^{}]*\"role\":\"kindergarten\"[^{}]*\\}").matcher(staff);
        if (!actor.find()) throw stop("the key is no kindergarten's");
        String request = drawRequest();
        byte[] record = ByteBuffer.allocate(43).order(ByteOrder.LITTLE_ENDIAN).put((byte) 2).put(VACANCY).putShort(SIGNED)
            .putLong(Long.parseLong(read(staff, "clock"))).put(HexFormat.of().parseHex(request))
            .putInt(Integer.parseInt(read(actor.group(), "number"))).putInt(Integer.parseInt(read(actor.group(), "kindergarten")))
            .putShort(Short.parseShort(birthYear)).put((byte) 0).putInt(Integer.parseInt(places)).array();
        byte[] signature = sign(key, "kezek command v1\n".getBytes(), HexFormat.of().parseHex(read(staff, "cluster")), record);
        Base64.Encoder base64 = Base64.getEncoder();
        String own = call("POST", "/api/v1/vacancies", String.format("{\"record\":\"%s\",\"key\":\"%s\",\"signature\":\"%s\"}",
            base64.encodeToString(record), base64.encodeToString(key.getPublic().getEncoded()), base64.encodeToString(signature)), request);
        int free = Pattern.compile("\"free\":(\\d+)").matcher(own).results().mapToInt(each -> Integer.parseInt(each.group(1))).sum();
        System.out.printf("kindergarten %s: %d free%n", read(own, "kindergarten"), free);
    }

    public static void main(String[] words) throws Exception {
        String command = words.length + " " + (words.length > 0 ? words[0] : "");
        switch (command) {
            case "4 apply" -> apply(words[1], words[2], words[3]);
            case "2 show" -> show(words[1]);
            case "2 listen" -> listen(words[1]);
            case "4 claim" -> claim(words[1], words[2], words[3]);
            case "3 report" -> report(words[1], words[2]);
            default -> throw stop("usage: java Portal.java apply|show|listen|claim|report …; the file says more");
        }
    }
}
