#!/usr/bin/env php
<?php
// SPDX-License-Identifier: Apache-2.0
/* A portal of one's own, in PHP: what a company does over Kezek's HTTP interface.
 *
 *     portal.php apply TERRITORY BIRTH_YEAR IIN     enters a child, and draws the family's code
 *     portal.php show NUMBER                        says where it stands
 *     portal.php listen NUMBER                      waits for its turn
 *     portal.php claim NUMBER CODE KINDERGARTEN     takes a place
 *     portal.php report BIRTH_YEAR PLACES           a kindergarten's staff report free places, signed
 *
 * KEZEK_PORTAL is the portal's address. KEZEK_KEY is the file of a key, which `kezek --key FILE key show` makes: for
 * `apply` the company's, for `report` that of the member of staff. PHP 8 with sodium, as Debian has it. */
declare(strict_types=1);

const DAMM = ['0317598642', '7092154863', '4206871359', '1750983426', '6123045978',
    '3674209581', '5869720134', '8945362017', '9438617205', '2581436790'];
const VACANCY = 14, SIGNED = 2; // docs/reference/ledger-format.md
const SPKI = "\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00"; // what stands before an Ed25519 key in DER (RFC 8410)

function stop(string $text): never
{
    fwrite(STDERR, "$text\n");
    exit(1);
}

function portal(): string
{
    return getenv('KEZEK_PORTAL') ?: 'http://127.0.0.1:8080';
}

/** The key of KEZEK_KEY: the private one, and the 32 bytes of the public one. null without a file. */
function read_key(): ?array
{
    $path = getenv('KEZEK_KEY');
    if (!$path) return null;
    $der = base64_decode(preg_replace('/-----.*-----|\s/', '', file_get_contents($path)));
    $pair = sodium_crypto_sign_seed_keypair(substr($der, -32));
    return [sodium_crypto_sign_secretkey($pair), sodium_crypto_sign_publickey($pair)];
}

function url64(string $bytes): string
{
    return rtrim(strtr(base64_encode($bytes), '+/', '-_'), '=');
}

/** Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST. */
function signed_line(array $key, string $method, string $path, ?string $body = null): string
{
    $header = ['alg' => 'EdDSA', 'jwk' => ['kty' => 'OKP', 'crv' => 'Ed25519', 'x' => url64($key[1])]];
    $payload = ['method' => $method, 'path' => $path, 'iat' => time()];
    if ($body !== null) $payload['body_sha256'] = url64(hash('sha256', $body, true));
    $text = url64(json_encode($header)) . '.' . url64(json_encode($payload));
    return $text . '.' . url64(sodium_crypto_sign_detached($text, $key[0]));
}

/** Asks the portal. Without an answer it asks again with the same key, and the portal acts on each key once. */
function call(string $method, string $path, ?array $body = null, array $headers = [], ?string $request = null): array
{
    $request ??= bin2hex(random_bytes(16));
    array_push($headers, 'Accept-Language: en', 'Content-Type: application/json', "Idempotency-Key: $request");
    $context = stream_context_create(['http' => ['method' => $method, 'header' => $headers, 'timeout' => 30,
        'ignore_errors' => true, 'content' => $body === null ? '' : json_encode($body)]]);
    for ($tries = 0; $tries < 20; $tries++) {
        $answer = @file_get_contents(portal() . $path, false, $context);
        $status = $answer === false ? 503 : (int) explode(' ', $http_response_header[0])[1];
        $said = json_decode($answer ?: '{}', true);
        if ($status < 300) return $said;
        if (!in_array($status, [502, 503, 504])) stop("{$said['title']} ({$said['type']}: " . ($said['detail'] ?? '') . ')');
        $later = preg_grep('/^Retry-After:/i', $http_response_header ?? []);
        sleep($later ? (int) substr(reset($later), 12) : 1);
    }
    stop('no answer from the portal');
}

/** A family's code, and what the queue keeps of it. */
function draw_code(): array
{
    $bytes = random_bytes(16);
    $digits = array_fill(0, 39, 0); // the bytes as one number: for each byte times 256, and the byte more
    foreach (unpack('C*', $bytes) as $carry) {
        for ($i = 38; $i >= 0; $i--) {
            $carry += $digits[$i] * 256;
            $digits[$i] = $carry % 10;
            $carry = intdiv($carry, 10);
        }
    }
    $check = 0;
    foreach ($digits as $digit) $check = (int) DAMM[$check][$digit];
    return [implode('', $digits) . $check, hash('sha256', $bytes)];
}

function apply(string $territory, string $birth_year, string $iin): void
{
    [$code, $secret_hash] = draw_code();
    $path = '/api/v1/applications';
    $key = read_key();
    $child = ['territory' => (int) $territory, 'birth_year' => (int) $birth_year, 'kind' => 'ordinary', 'iin' => $iin,
        'secret_hash' => $secret_hash];
    $entered = call('POST', $path, $child, $key ? ['Kezek-Partner: ' . signed_line($key, 'POST', $path, json_encode($child))] : []);
    echo "application {$entered['application']}, position {$entered['position']}, code $code\n";
}

function show(string $number): void
{
    $child = call('GET', "/api/v1/applications/$number");
    echo "application $number is {$child['state']}, position {$child['position']}\n";
}

function listen(string $number): void
{
    call('GET', "/api/v1/applications/$number"); // ends if there is none
    $context = stream_context_create(['http' => ['timeout' => 30]]);
    for (;; sleep(1)) { // a connection may end at any time; the next one tells the present state again
        $events = @fopen(portal() . "/api/v1/events?application=$number", 'r', false, $context);
        while ($events && ($line = fgets($events)) !== false) {
            $child = str_starts_with($line, 'data: {') ? json_decode(substr($line, 6), true) : [];
            if (($child['state'] ?? '') !== 'called') continue;
            echo "application $number is called, until {$child['last_day']}\n";
            return;
        }
    }
}

function claim(string $number, string $code, string $kindergarten): void
{
    $wishes = ['kindergartens' => [(int) $kindergarten]];
    $taken = call('POST', "/api/v1/applications/$number/claim", $wishes, ["Authorization: Receipt $code"]);
    echo "kindergarten {$taken['kindergarten']}, papers until {$taken['last_day']}\n";
}

function report(string $birth_year, string $places): void
{
    $key = read_key() ?? stop('KEZEK_KEY is missing');
    $staff = call('GET', '/api/v1/staff', null, ['Authorization: Staff ' . signed_line($key, 'GET', '/api/v1/staff')]);
    $actors = array_filter($staff['actors'], fn($actor) => $actor['role'] === 'kindergarten');
    $actor = reset($actors) ?: stop("the key is no kindergarten's");
    $request = random_bytes(16);
    $record = pack('CCvPa16VVvCV', 2, VACANCY, SIGNED, $staff['clock'], $request, $actor['number'],
        $actor['kindergarten'], (int) $birth_year, 0, (int) $places);
    $signature = sodium_crypto_sign_detached("kezek command v1\n" . hex2bin($staff['cluster']) . $record, $key[0]);
    $body = array_map(base64_encode(...), ['record' => $record, 'key' => SPKI . $key[1], 'signature' => $signature]);
    $own = call('POST', '/api/v1/vacancies', $body, [], bin2hex($request));
    echo "kindergarten {$own['kindergarten']}: ", array_sum(array_column($own['places'], 'free')), " free\n";
}

$command = $argv[1] ?? '';
if (!in_array($command, ['apply', 'show', 'listen', 'claim', 'report'])) stop('usage: portal.php apply|show|listen|claim|report …; the file says more');
$command(...array_slice($argv, 2));
