#!/usr/bin/env php
<?php
// SPDX-License-Identifier: Apache-2.0
/* A small portal that takes a family from its application to its place, through Kezek's HTTP API. It needs PHP 8.1 or
 * later with sodium, as Debian has it. */
declare(strict_types=1);

const USAGE = <<<'END'
usage: portal.php apply FILE TERRITORY BIRTH_YEAR IIN   Apply. It is safe to repeat this.
       portal.php wish FILE [KINDERGARTEN...]           Name up to five, best first.
       portal.php claim FILE KINDERGARTEN               Take a place when called.
       portal.php follow FILE                           Print the family's news.
       portal.php report BIRTH_YEAR PLACES              Report free places, as a kindergarten.
FILE stores one family. KEZEK_PORTAL is the gateway's URL. KEZEK_KEY names the partner's key, which is optional, or the
kindergarten's key for `report`.
END;
const DAMM = ['0317598642', '7092154863', '4206871359', '1750983426', '6123045978',
    '3674209581', '5869720134', '8945362017', '9438617205', '2581436790'];
const VACANCY = 14, SIGNED = 2; // docs/reference/ledger-format.md
const YEARS = [2000, 2199], PLACES = [-2 ** 31, 2 ** 31 - 1];
const SPKI = "\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00"; // The prefix of an Ed25519 key in DER (RFC 8410).
define('PORTAL', rtrim(getenv('KEZEK_PORTAL') ?: 'http://127.0.0.1:8080', '/'));

function stop(string $text): never
{
    fwrite(STDERR, "$text\n");
    exit(1);
}

function number(string $text, int $low = 1, int $high = 2 ** 32 - 1): int
{
    $is_valid = preg_match('/^-?\d+$/', $text) && $text >= $low && $text <= $high;
    return $is_valid ? (int) $text : stop("\"$text\" must be a whole number from $low to $high.");
}

// ---- Requests ----

/** Returns the private key in KEZEK_KEY, and the 32 bytes of its public key. */
function read_key(): array
{
    $path = getenv('KEZEK_KEY') ?: stop('This command needs a key. Set KEZEK_KEY to its file.');
    if (!preg_match('/BEGIN PRIVATE KEY-----\s+(\S{64})\s+-----END/', (string) @file_get_contents($path), $pem)) {
        stop("$path is not a readable private key. Set KEZEK_KEY to the key's file.");
    }
    $pair = sodium_crypto_sign_seed_keypair(substr(base64_decode($pem[1]), -32));
    return [sodium_crypto_sign_secretkey($pair), sodium_crypto_sign_publickey($pair)];
}

function url64(string $bytes): string
{
    return rtrim(strtr(base64_encode($bytes), '+/', '-_'), '=');
}

/** Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST. */
function token(string $method, string $path, ?string $body): string
{
    [$private, $public] = read_key();
    $header = ['alg' => 'EdDSA', 'jwk' => ['kty' => 'OKP', 'crv' => 'Ed25519', 'x' => url64($public)]];
    $payload = ['method' => $method, 'path' => $path, 'iat' => time()];
    if ($body !== null) $payload['body_sha256'] = url64(hash('sha256', $body, true));
    $text = url64(json_encode($header)) . '.' . url64(json_encode($payload));
    return $text . '.' . url64(sodium_crypto_sign_detached($text, $private));
}

/** Sends one request, which is a POST if it has a body. Returns the response's stream, or false without a response. */
function send(
    string $path, ?array $body = null, string $code = '', string $request = '', bool $as_staff = false,
): mixed {
    [$path, $method, $text] = ["/api/v1/$path", $body ? 'POST' : 'GET', $body ? json_encode($body) : null];
    $headers = ['Accept-Language: en'];
    if ($body) array_push($headers, 'Content-Type: application/json', "Idempotency-Key: $request");
    if ($code) $headers[] = "Authorization: Receipt $code";
    if ($as_staff) $headers[] = 'Authorization: Staff ' . token($method, $path, $text);
    elseif (getenv('KEZEK_KEY')) $headers[] = 'Kezek-Partner: ' . token($method, $path, $text);
    return @fopen(PORTAL . $path, 'r', false, stream_context_create(['http' => [
        'method' => $method, 'header' => $headers, 'content' => $text ?? '', 'timeout' => 30, 'ignore_errors' => true,
    ]]));
}

/** Sends a request until its outcome is final. All attempts have one request id, so it is executed only once. */
function call(string $path, ?array $body = null, string $code = '', string $request = '', bool $as_staff = false): array
{
    $request = $request ?: bin2hex(random_bytes(16));
    for (;;) {
        $response = send($path, $body, $code, $request, $as_staff);
        $head = $response ? implode("\n", stream_get_meta_data($response)['wrapper_data']) : 'no response';
        $content = $response ? json_decode(stream_get_contents($response), true) : null;
        $status = (int) explode(' ', $head)[1];
        $delay_s = preg_match('/^Retry-After: *(\d+)/im', $head, $found) ? (int) $found[1] : 1;
        $is_final = $response && (!in_array($status, [429, 502, 503, 504]) || $delay_s > 60);
        if ($is_final && !preg_match('/^Content-Type:.*json/im', $head)) {
            stop(PORTAL . " sent status $status without JSON. Set KEZEK_PORTAL to the gateway's URL.");
        }
        if ($is_final && $content !== null) {
            if ($status < 300) return $content;
            stop("{$content['title']} ({$content['type']}: " . ($content['detail'] ?? '') . ')');
        }
        fwrite(STDERR, 'will retry ' . PORTAL . ': ' . strtok($head, "\n") . "\n");
        usleep($delay_s * 1_000_000 + random_int(0, 1_000_000));
    }
}

// ---- The family's file. A real portal would use its database. ----

/** Replaces the file atomically. Only its owner can read it, because it holds the family code. */
function save(string $path, array $family): void
{
    umask(0077);
    [$temporary, $text] = ["$path." . getmypid(), json_encode($family)];
    $file = @fopen($temporary, 'w');
    $is_saved = $file && fwrite($file, $text) === strlen($text) && fsync($file) && rename($temporary, $path);
    if (!$is_saved) stop("$path: cannot write the file");
}

function load(string $path): ?array
{
    if (!file_exists($path)) return null;
    $family = json_decode(file_get_contents($path), true);
    if (!isset($family['secret_hash'])) stop("$path: this file was not written by `apply`; use a new file");
    return $family;
}

function load_applicant(string $path): array
{
    $family = load($path);
    if (!isset($family['application'])) stop("$path: this family has no application; check the path, or run `apply`");
    return $family;
}

// ---- The family's actions ----

function new_family(): array
{
    $secret = random_bytes(16);
    $digits = array_fill(0, 39, 0); // The bytes are converted from base 256 to base 10.
    foreach (unpack('C*', $secret) as $carry) {
        for ($i = 38; $i >= 0; $i--) {
            $carry += $digits[$i] * 256;
            $digits[$i] = $carry % 10;
            $carry = intdiv($carry, 10);
        }
    }
    $check = 0;
    foreach ($digits as $digit) $check = (int) DAMM[$check][$digit];
    return ['request' => bin2hex(random_bytes(16)), 'code' => implode('', $digits) . $check,
        'secret_hash' => hash('sha256', $secret), 'told' => [], 'status' => ''];
}

/** A refusal uses up the request id, so the corrected application needs a new one. */
function was_refused(string $request): bool
{
    $response = send("requests/$request");
    $outcome = $response ? json_decode(stream_get_contents($response), true) : null;
    return isset($outcome['result']) && $outcome['result'] !== 'ok'; // It is always safe to keep the id.
}

/** The gateway refuses an application for a closed territory or birth year. */
function apply(string $path, string $territory, string $birth_year, string $iin): void
{
    $family = load($path) ?? new_family();
    if (was_refused($family['request'])) $family['request'] = bin2hex(random_bytes(16));
    save($path, $family); // A run after a crash then sends the same request.
    $child = ['territory' => number($territory), 'birth_year' => number($birth_year, ...YEARS), 'kind' => 'ordinary',
        'iin' => $iin, 'secret_hash' => $family['secret_hash']];
    $family['application'] = call('applications', $child, request: $family['request'])['application'];
    save($path, $family);
    echo "Your application has the number {$family['application']}. Please keep its code: {$family['code']}\n";
}

function wish(string $path, string ...$kindergartens): void
{
    ['application' => $application, 'code' => $code] = load_applicant($path);
    call("applications/$application/wish", ['kindergartens' => array_map(number(...), $kindergartens)], $code);
    echo 'Your list of kindergartens is ', $kindergartens ? 'saved' : 'now empty', ".\n";
}

function claim(string $path, string $kindergarten): void
{
    ['application' => $application, 'code' => $code] = load_applicant($path);
    call("applications/$application/claim", ['kindergartens' => [number($kindergarten)]], $code);
    echo "The place is reserved for your child.\n";
}

// ---- The family's news ----

/** Yields whenever the application may have changed. A transfer causes no event, but `alive` comes every 15 s. */
function wake_ups(int $application): Generator
{
    for (;;) {
        yield;
        $events = send("events?application=$application");
        while ($events && ($line = fgets($events)) !== false) {
            if (str_starts_with($line, 'event:')) yield;
        }
        sleep(10); // The stream was closed or refused, so poll until it opens again.
    }
}

function describe(array $child): string
{
    [$state, $family, $transfer] = [$child['state'], $child['family'], $child['family']['transfer'] ?? null];
    $place = 'Kindergarten %d has a place for your child. Please bring the documents by %s.';
    return match (true) {
        $state === 'waiting' => "Your child is number {$child['position']} in the queue.",
        $state === 'called' => "Please choose a kindergarten by {$child['last_day']}.",
        // When places go by wishes, this can follow "waiting" directly.
        $state === 'referred' => sprintf($place, $family['kindergarten'], $family['last_day']),
        $transfer && !$transfer['confirmed'] => sprintf($place, $transfer['destination'], $transfer['last_day']),
        $transfer !== null => 'Your documents are accepted. Please wait for the transfer.',
        isset($family['attends']) => "Your child is enrolled in kindergarten {$family['attends']}.",
        default => "Your application is $state.",
    };
}

/** Prints the events that the family has not heard of, including those while this program was not running. */
function tell_history(array &$family, array $sentences): void
{
    $history = call("applications/{$family['application']}/changes?from=all&causes=3", code: $family['code']);
    foreach (array_reverse($history['days']) as ['date' => $date, 'moves' => $moves]) {
        foreach ($moves as $move) {
            $event = "$date {$move['cause']} {$move['last_index']}";
            if (!str_starts_with($move['cause'], 'own_') || in_array($event, $family['told'])) continue;
            $values = $move + ['n' => $move['count']];
            $sentence = preg_replace_callback('/\{(\w+)\}/', fn($name) => $values[$name[1]], $sentences[$move['cause']]);
            echo "$date: $sentence.\n";
            $family['told'][] = $event;
        }
    }
}

/** Tells the family before it saves its progress, so a crash can repeat news but not lose it. */
function follow(string $path): void
{
    [$family, $sentences] = [load_applicant($path), call('sentences')['cause']];
    foreach (wake_ups($family['application']) as $_) {
        tell_history($family, $sentences);
        $child = call("applications/{$family['application']}", code: $family['code']);
        if (describe($child) !== $family['status']) echo $family['status'] = describe($child), "\n";
        save($path, $family);
        $state = $child['state'];
        if ($state === 'withdrawn' || ($state === 'enrolled' && empty($child['family']['wishes']))) return;
    }
}

// ---- A staff command ----

/** Staff sign the ledger's record itself. */
function report(string $birth_year, string $places): void
{
    [$private, $public] = read_key();
    $staff = call('staff', as_staff: true);
    $actors = array_filter($staff['actors'], fn($actor) => $actor['role'] === 'kindergarten');
    $actor = reset($actors) ?: stop('KEZEK_KEY is not the key of a kindergarten.');
    $request = random_bytes(16);
    $record = pack('CCvPa16VVvCV', 2, VACANCY, SIGNED, $staff['clock'], $request, $actor['number'],
        $actor['kindergarten'], number($birth_year, ...YEARS), 0, number($places, ...PLACES));
    $signature = sodium_crypto_sign_detached("kezek command v1\n" . hex2bin($staff['cluster']) . $record, $private);
    $body = array_map(base64_encode(...), ['record' => $record, 'key' => SPKI . $public, 'signature' => $signature]);
    $own = call('vacancies', $body, request: bin2hex($request), as_staff: true);
    echo "Free places in kindergarten {$own['kindergarten']}: ", array_sum(array_column($own['places'], 'free')), "\n";
}

[$command, $words] = [$argv[1] ?? '', array_slice($argv, 2)];
$count = ['apply' => 4, 'wish' => max(1, count($words)), 'claim' => 2, 'follow' => 1, 'report' => 2][$command] ?? -1;
if (count($words) !== $count) stop(USAGE);
if (!preg_match('~^https?://~', PORTAL)) {
    stop('Set KEZEK_PORTAL to a URL that begins with http:// or https://, not "' . PORTAL . '".');
}
$command(...$words);
