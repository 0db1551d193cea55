#!/usr/bin/env php
<?php
// SPDX-License-Identifier: Apache-2.0
/* What a client generated from openapi.json lacks: a request's token, a family code, and a kindergarten's record. It
 * needs PHP 8.1 or later with sodium, as Debian has it. Each command prints JSON, and sends nothing. */
declare(strict_types=1);

const USAGE = <<<'END'
usage: signing.php code
       signing.php token KEY_FILE METHOD PATH [BODY]
       signing.php vacancy KEY_FILE CLUSTER CLOCK REQUEST_ID ACTOR KINDERGARTEN BIRTH_YEAR PLACES
END;
const DAMM = ['0317598642', '7092154863', '4206871359', '1750983426', '6123045978',
    '3674209581', '5869720134', '8945362017', '9438617205', '2581436790'];
const SPKI = "\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00"; // The prefix of an Ed25519 key in DER (RFC 8410).

/** Returns the code that the family keeps, and its hash, which goes into the application. */
function new_family_code(): array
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
    return ['code' => implode('', $digits) . $check, 'secret_hash' => hash('sha256', $secret)];
}

/** Returns the key pair of an Ed25519 private key in PEM format. */
function read_key(string $path): string
{
    if (!preg_match('/BEGIN PRIVATE KEY-----\s+(\S{64})\s+-----END/', (string) @file_get_contents($path), $pem)) {
        throw new RuntimeException("$path is not a readable Ed25519 private key");
    }
    return sodium_crypto_sign_seed_keypair(substr(base64_decode($pem[1]), -32));
}

function url64(string $bytes): string
{
    return sodium_bin2base64($bytes, SODIUM_BASE64_VARIANT_URLSAFE_NO_PADDING);
}

/**
 * Returns the token for `Kezek-Partner: TOKEN` or `Authorization: Staff TOKEN`. PATH includes the query, and PATH and
 * BODY must be exactly what is sent.
 */
function token(string $key, string $method, string $path, ?string $body = null): string
{
    $jwk = ['kty' => 'OKP', 'crv' => 'Ed25519', 'x' => url64(sodium_crypto_sign_publickey($key))];
    $payload = ['method' => $method, 'path' => $path, 'iat' => time()];
    if ($body !== null) $payload['body_sha256'] = url64(hash('sha256', $body, true));
    $text = url64(json_encode(['alg' => 'EdDSA', 'jwk' => $jwk])) . '.' . url64(json_encode($payload));
    return $text . '.' . url64(sodium_crypto_sign_detached($text, sodium_crypto_sign_secretkey($key)));
}

/** pack() would silently truncate a number that does not fit. */
function checked(int|string $number, int $max): int
{
    return filter_var($number, FILTER_VALIDATE_INT, ['options' => ['min_range' => 1, 'max_range' => $max]])
        ?: throw new RangeException("\"$number\" must be an integer from 1 to $max");
}

/**
 * Returns the body of POST /api/v1/vacancies, for the ordinary queue. CLUSTER, CLOCK and ACTOR come from
 * GET /api/v1/staff. The schema `KindergartenRecord` gives the layout, and that of the other two records.
 */
function vacancy(
    string $key, string $cluster, int|string $clock, string $request_id, int|string $actor, int|string $kindergarten,
    int|string $birth_year, int|string $places,
): array {
    $record = pack('CCvPH32VVvCV', 2, 14, 2, checked($clock, PHP_INT_MAX), $request_id, checked($actor, 2 ** 32 - 1),
        checked($kindergarten, 2 ** 32 - 1), checked($birth_year, 2199), 0, checked($places, 2 ** 31 - 1));
    $message = "kezek command v1\n" . hex2bin($cluster) . $record;
    return array_map(base64_encode(...), ['record' => $record, 'key' => SPKI . sodium_crypto_sign_publickey($key),
        'signature' => sodium_crypto_sign_detached($message, sodium_crypto_sign_secretkey($key))]);
}

echo json_encode(match ([$argv[1] ?? '', $argc - 2]) {
    ['code', 0] => new_family_code(),
    ['token', 3], ['token', 4] => token(read_key($argv[2]), ...array_slice($argv, 3)),
    ['vacancy', 8] => vacancy(read_key($argv[2]), ...array_slice($argv, 3)),
    default => fwrite(STDERR, USAGE . "\n") && exit(2),
}), "\n";
