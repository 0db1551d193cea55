// SPDX-License-Identifier: Apache-2.0
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A small portal that takes a family from its application to its place, through Kezek's HTTP API. It needs Java 17 or
 * later, and no libraries.
 */
public class Portal {
    static final String USAGE = """
        usage: java Portal.java apply FILE TERRITORY BIRTH_YEAR IIN   Apply. It is safe to repeat this.
               java Portal.java wish FILE [KINDERGARTEN...]           Name up to five, best first.
               java Portal.java claim FILE KINDERGARTEN               Take a place when called.
               java Portal.java follow FILE                           Print the family's news.
               java Portal.java report BIRTH_YEAR PLACES              Report free places, as a kindergarten.
        FILE stores one family. KEZEK_PORTAL is the gateway's URL. KEZEK_KEY names the partner's key, which is
        optional, or the kindergarten's key for `report`.""";
    static final String PORTAL =
        System.getenv().getOrDefault("KEZEK_PORTAL", "http://127.0.0.1:8080").replaceAll("/+$", "");
    static final String[] DAMM = {"0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
        "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"};
    static final byte VACANCY = 14, SIGNED = 2; // docs/reference/ledger-format.md
    static final SecureRandom RANDOM = new SecureRandom();
    static final HexFormat HEX = HexFormat.of();
    static KeyPair key;

    static RuntimeException stop(String text) {
        System.err.println(text);
        System.exit(1);
        return new RuntimeException(text);
    }

    /** A JSON value. Java has no parser, and this one leaves escapes as they are. A real portal uses a library. */
    record Json(String text, Map<String, Json> members, List<Json> items) {
        static final Pattern TOKEN = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|[\\[\\]{}]|[^\\s\\[\\]{}:,]+");
        static final Json NULL = new Json("", Map.of(), List.of());

        /** Reads the next value. Returns null at the end of an object or an array. */
        static Json read(Matcher tokens) throws IOException {
            if (!tokens.find()) throw new IOException("the response is incomplete");
            String token = tokens.group();
            if (token.equals("}") || token.equals("]")) return null;
            Json json = new Json(tokens.group(1) != null ? tokens.group(1) : token, new HashMap<>(), new ArrayList<>());
            Json next;
            while (token.equals("{") && (next = read(tokens)) != null) json.members.put(next.text, read(tokens));
            while (token.equals("[") && (next = read(tokens)) != null) json.items.add(next);
            return token.equals("null") ? NULL : json;
        }

        Json get(String name) {
            return members.getOrDefault(name, NULL);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    // ---- Requests ----

    static byte[] random() {
        byte[] bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    static byte[] sha256(byte[] bytes) throws Exception {
        return MessageDigest.getInstance("SHA-256").digest(bytes);
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String url64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Java derives a public key only while it generates a pair, so the generator gets the stored key as its seed. */
    static KeyPair readKey(Path path) throws Exception {
        String text = Files.isReadable(path) ? Files.readString(path, StandardCharsets.ISO_8859_1) : "";
        Matcher pem = Pattern.compile("BEGIN PRIVATE KEY-----\\s+(\\S{64})\\s+-----END").matcher(text);
        if (!pem.find()) throw stop(path + " is not a readable private key. Set KEZEK_KEY to the key's file.");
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

    static byte[] sign(byte[]... parts) throws Exception {
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(key.getPrivate());
        for (byte[] part : parts) signature.update(part);
        return signature.sign();
    }

    /** Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST. */
    static String token(String path, String body) throws Exception {
        byte[] der = key.getPublic().getEncoded();
        String x = url64(Arrays.copyOfRange(der, der.length - 32, der.length));
        String header = "{\"alg\":\"EdDSA\",\"jwk\":{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"" + x + "\"}}";
        String hash = body == null ? "" : ",\"body_sha256\":\"" + url64(sha256(utf8(body))) + "\"";
        String payload = "{\"method\":\"%s\",\"path\":\"%s\",\"iat\":%s%s}"
            .formatted(body == null ? "GET" : "POST", path, System.currentTimeMillis() / 1000, hash);
        String text = url64(utf8(header)) + "." + url64(utf8(payload));
        return text + "." + url64(sign(utf8(text)));
    }

    /** Sends one request, which is a POST if it has a body. BODY and CODE may be null. */
    static HttpURLConnection send(String endpoint, String body, String code, String request, boolean asStaff)
            throws Exception {
        String path = "/api/v1/" + endpoint;
        HttpURLConnection connection = (HttpURLConnection) URI.create(PORTAL + path).toURL().openConnection();
        connection.setConnectTimeout(30_000);
        connection.setReadTimeout(30_000);
        connection.setRequestProperty("Accept", "*/*");
        connection.setRequestProperty("Accept-Language", "en");
        if (code != null) connection.setRequestProperty("Authorization", "Receipt " + code);
        if (asStaff) connection.setRequestProperty("Authorization", "Staff " + token(path, body));
        else if (key != null) connection.setRequestProperty("Kezek-Partner", token(path, body));
        if (body != null) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setRequestProperty("Idempotency-Key", request);
            connection.setDoOutput(true);
            connection.getOutputStream().write(utf8(body));
        }
        return connection;
    }

    /** Sends a request until its outcome is final. All attempts have one request id, so it is executed only once. */
    static Json call(String endpoint, String body, String code, String request, boolean asStaff) throws Exception {
        for (;;) {
            int delayS = 1;
            try {
                HttpURLConnection response = send(endpoint, body, code, request, asStaff);
                int status = response.getResponseCode();
                delayS = response.getHeaderFieldInt("Retry-After", 1);
                if (List.of(429, 502, 503, 504).contains(status) && delayS <= 60)
                    throw new IOException("status " + status);
                if (!String.valueOf(response.getContentType()).contains("json"))
                    throw stop("%s sent status %s without JSON. Set KEZEK_PORTAL to the gateway's URL."
                        .formatted(PORTAL, status));
                byte[] bytes = (status < 400 ? response.getInputStream() : response.getErrorStream()).readAllBytes();
                Json json = Json.read(Json.TOKEN.matcher(new String(bytes, StandardCharsets.UTF_8)));
                if (status < 400) return json;
                throw stop("%s (%s: %s)".formatted(json.get("title"), json.get("type"), json.get("detail")));
            } catch (IOException error) {
                System.err.println("will retry " + PORTAL + ": " + error.getMessage());
            }
            Thread.sleep(1000L * delayS + RANDOM.nextInt(1000));
        }
    }

    /** Calls an endpoint below the family's application, with its code. */
    static Json call(Properties family, String suffix, String body) throws Exception {
        String endpoint = "applications/" + family.getProperty("application") + suffix;
        return call(endpoint, body, family.getProperty("code"), HEX.formatHex(random()), false);
    }

    // ---- The family's file. A real portal would use its database. ----

    /** Replaces the file atomically. Only its owner can read it, because it holds the family code. */
    static void save(Path path, Properties family) throws IOException {
        Path temporary = Files.createTempFile(path.toAbsolutePath().getParent(), "family", null);
        try (var file = Files.newOutputStream(temporary, StandardOpenOption.WRITE, StandardOpenOption.SYNC)) {
            family.store(file, null);
        }
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    }

    static Properties load(Path path) throws IOException {
        Properties family = new Properties();
        try (var file = Files.newInputStream(path)) {
            family.load(file);
        }
        if (!family.containsKey("request")) throw stop(path + ": this file was not written by `apply`; use a new file");
        return family;
    }

    static Properties loadApplicant(Path path) throws IOException {
        if (Files.exists(path) && load(path).containsKey("application")) return load(path);
        throw stop(path + ": this family has no application; check the path, or run `apply`");
    }

    // ---- The family's actions ----

    static Properties newFamily() throws Exception {
        byte[] secret = random();
        String digits = "%039d".formatted(new BigInteger(1, secret));
        int check = 0;
        for (char digit : digits.toCharArray()) check = DAMM[check].charAt(digit - '0') - '0';
        Properties family = new Properties();
        family.putAll(Map.of("request", HEX.formatHex(random()), "code", digits + check,
            "secret_hash", HEX.formatHex(sha256(secret))));
        return family;
    }

    /** A refusal uses up the request id, so the corrected application needs a new one. */
    static boolean wasRefused(String request) throws Exception {
        try (var stream = send("requests/" + request, null, null, null, false).getInputStream()) {
            String text = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            Json result = Json.read(Json.TOKEN.matcher(text)).get("result");
            return result != Json.NULL && !result.text.equals("ok");
        } catch (IOException unknown) {
            return false; // It is always safe to keep the id.
        }
    }

    /** The gateway refuses an application for a closed territory or birth year. */
    static void apply(Path path, int territory, int birthYear, String iin) throws Exception {
        if (!iin.matches("[0-9]{12}")) throw stop("IIN must have 12 digits.");
        Properties family = Files.exists(path) ? load(path) : newFamily();
        if (wasRefused(family.getProperty("request"))) family.put("request", HEX.formatHex(random()));
        save(path, family); // A run after a crash then sends the same request.
        String child = "{\"territory\":%s,\"birth_year\":%s,\"kind\":\"ordinary\",\"iin\":\"%s\",\"secret_hash\":\"%s\"}"
            .formatted(territory, birthYear, iin, family.get("secret_hash"));
        String number = call("applications", child, null, family.getProperty("request"), false).get("application").text;
        family.put("application", number);
        save(path, family);
        System.out.printf("Your application has the number %s. Please keep its code: %s%n", number, family.get("code"));
    }

    static void wish(Path path, List<Integer> kindergartens) throws Exception {
        call(loadApplicant(path), "/wish", "{\"kindergartens\":" + kindergartens + "}");
        System.out.printf("Your list of kindergartens is %s.%n", kindergartens.isEmpty() ? "now empty" : "saved");
    }

    static void claim(Path path, int kindergarten) throws Exception {
        call(loadApplicant(path), "/claim", "{\"kindergartens\":[" + kindergarten + "]}");
        System.out.println("The place is reserved for your child.");
    }

    // ---- The family's news ----

    static String describe(Json child) {
        Json family = child.get("family"), transfer = family.get("transfer");
        String state = child.get("state").text;
        String place = "Kindergarten %s has a place for your child. Please bring the documents by %s.";
        if (state.equals("waiting")) return "Your child is number " + child.get("position") + " in the queue.";
        if (state.equals("called")) return "Please choose a kindergarten by " + child.get("last_day") + ".";
        // When places go by wishes, this can follow "waiting" directly.
        if (state.equals("referred")) return place.formatted(family.get("kindergarten"), family.get("last_day"));
        if (transfer.get("confirmed").text.equals("false"))
            return place.formatted(transfer.get("destination"), transfer.get("last_day"));
        if (transfer != Json.NULL) return "Your documents are accepted. Please wait for the transfer.";
        if (family.get("attends") != Json.NULL)
            return "Your child is enrolled in kindergarten " + family.get("attends") + ".";
        return "Your application is " + state + ".";
    }

    /** Prints the events that the family has not heard of, including those while this program was not running. */
    static void tellHistory(Properties family, Json sentences) throws Exception {
        List<Json> days = call(family, "/changes?from=all&causes=3", null).get("days").items;
        for (int i = days.size() - 1; i >= 0; i--) {
            for (Json move : days.get(i).get("moves").items) {
                String date = days.get(i).get("date").text, cause = move.get("cause").text;
                String event = date + " " + cause + " " + move.get("last_index");
                if (!cause.startsWith("own_") || family.put(event, "told") != null) continue;
                String sentence = Pattern.compile("\\{(\\w+)\\}").matcher(sentences.get(cause).text)
                    .replaceAll(name -> move.get(name.group(1).equals("n") ? "count" : name.group(1)).text);
                System.out.println(date + ": " + sentence + ".");
            }
        }
    }

    /** Tells the family before it saves its progress, so a crash can repeat news but not lose it. */
    static void tellNews(Path path, Properties family, Json sentences) throws Exception {
        tellHistory(family, sentences);
        Json child = call(family, "", null);
        String state = child.get("state").text, status = describe(child);
        if (!status.equals(family.put("status", status))) System.out.println(status);
        save(path, family);
        boolean wantsToMove = !child.get("family").get("wishes").items.isEmpty();
        if (state.equals("withdrawn") || (state.equals("enrolled") && !wantsToMove)) System.exit(0);
    }

    /** A transfer causes no event, but `alive` comes every 15 seconds. */
    static void follow(Path path) throws Exception {
        Properties family = loadApplicant(path);
        Json sentences = call("sentences", null, null, null, false).get("cause");
        for (;;) {
            tellNews(path, family, sentences);
            try (var stream = send("events?application=" + family.get("application"), null, null, null, false)
                    .getInputStream()) {
                var lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8));
                for (String line; (line = lines.readLine()) != null;)
                    if (line.startsWith("event:")) tellNews(path, family, sentences);
            } catch (IOException lost) {
                // The connection was lost.
            }
            Thread.sleep(10_000); // The stream was closed or refused, so poll until it opens again.
        }
    }

    // ---- A staff command ----

    /** Staff sign the ledger's record itself. */
    static void report(short birthYear, int places) throws Exception {
        if (key == null) throw stop("This command needs a key. Set KEZEK_KEY to its file.");
        Json staff = call("staff", null, null, null, true);
        Json actor = staff.get("actors").items.stream().filter(each -> each.get("role").text.equals("kindergarten"))
            .findFirst().orElseThrow(() -> stop("KEZEK_KEY is not the key of a kindergarten."));
        byte[] request = random();
        byte[] record = ByteBuffer.allocate(43).order(ByteOrder.LITTLE_ENDIAN)
            .put((byte) 2).put(VACANCY).putShort(SIGNED).putLong(Long.parseLong(staff.get("clock").text)).put(request)
            .putInt(Integer.parseUnsignedInt(actor.get("number").text))
            .putInt(Integer.parseUnsignedInt(actor.get("kindergarten").text))
            .putShort(birthYear).put((byte) 0).putInt(places).array();
        byte[] signature = sign(utf8("kezek command v1\n"), HEX.parseHex(staff.get("cluster").text), record);
        Base64.Encoder base64 = Base64.getEncoder();
        String body = "{\"record\":\"%s\",\"key\":\"%s\",\"signature\":\"%s\"}".formatted(base64.encodeToString(record),
            base64.encodeToString(key.getPublic().getEncoded()), base64.encodeToString(signature));
        Json own = call("vacancies", body, null, HEX.formatHex(request), true);
        int free = own.get("places").items.stream().mapToInt(each -> Integer.parseInt(each.get("free").text)).sum();
        System.out.println("Free places in kindergarten " + own.get("kindergarten") + ": " + free);
    }

    public static void main(String[] words) throws Exception {
        String name = words.length > 1 ? words[0] : "", keyFile = System.getenv().getOrDefault("KEZEK_KEY", "");
        if (!PORTAL.matches("https?://.*"))
            throw stop("Set KEZEK_PORTAL to a URL that begins with http:// or https://, not \"" + PORTAL + "\".");
        try {
            if (!keyFile.isEmpty()) key = readKey(Path.of(keyFile));
            switch (name.equals("wish") ? name : name + "/" + (words.length - 1)) {
                case "apply/4" ->
                    apply(Path.of(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3]), words[4]);
                case "wish" -> wish(Path.of(words[1]), Arrays.stream(words).skip(2).map(Integer::valueOf).toList());
                case "claim/2" -> claim(Path.of(words[1]), Integer.parseInt(words[2]));
                case "follow/1" -> follow(Path.of(words[1]));
                case "report/2" -> report(Short.parseShort(words[1]), Integer.parseInt(words[2]));
                default -> throw stop(USAGE);
            }
        } catch (NumberFormatException error) {
            throw stop("An argument must be a whole number within its range. " + error.getMessage());
        } catch (IOException error) {
            throw stop("Portal.java: " + error);
        }
    }
}
