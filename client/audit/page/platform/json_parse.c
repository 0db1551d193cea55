/* SPDX-License-Identifier: Apache-2.0 */
/* A JSON parser (RFC 8259) that accepts the same documents as jansson's json_loadb(), so that the
 * page and kezek-audit trust the same cluster files. Only the wording of errors differs. Recursion
 * is bounded by JSON_PARSER_MAX_DEPTH. */
#include "client/audit/page/platform/json_value.h"

#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/utf8.h"

#include <errno.h>
#include <math.h>

#define DIGITS "0123456789"

struct json_parser {
    const char *next; /* The unread part of a NUL-terminated copy of the document. */
    const char *end;
    char *scratch; /* Space for any string of the document. */
    size_t flags;
    const char *fault;
};

static bool fail(struct json_parser *parser, const char *fault)
{
    parser->fault = fault;
    return false;
}

/* Consumes TEXT if it comes next. */
static bool take(struct json_parser *parser, const char *text)
{
    if (strncmp(parser->next, text, strlen(text)) != 0) return false;
    parser->next += strlen(text);
    return true;
}

/* Consumes any number of CHARACTERS. Returns false if there were none. */
static bool take_all(struct json_parser *parser, const char *characters)
{
    size_t count = strspn(parser->next, characters);
    parser->next += count;
    return count > 0;
}

static void skip_space(struct json_parser *parser)
{
    (void)take_all(parser, " \t\r\n");
}

static bool take_token(struct json_parser *parser, const char *token)
{
    skip_space(parser);
    return take(parser, token);
}

/* Reads an escape of the form \uXXXX. Returns 0 if there is none. */
static uint32_t read_code_unit(struct json_parser *parser)
{
    char digits[5] = "";
    if (!take(parser, "\\u") || strspn(parser->next, DIGITS "abcdefABCDEF") < 4) return 0;
    memcpy(digits, parser->next, 4);
    parser->next += 4;
    return (uint32_t)strtoul(digits, NULL, 16);
}

/* Reads an escape or a surrogate pair. Returns its code point, or 0 if it is invalid. */
static uint32_t read_escape(struct json_parser *parser)
{
    for (size_t i = 0; i < strlen(KZ_JSON_ESCAPES); i++) {
        if (take(parser, (char[]){'\\', KZ_JSON_ESCAPES[i], '\0'}))
            return (uint8_t)KZ_JSON_ESCAPED[i];
    }
    uint32_t high = read_code_unit(parser);
    if (high < 0xd800 || high > 0xdfff) return high;
    uint32_t low = read_code_unit(parser);
    if (high > 0xdbff || low < 0xdc00 || low > 0xdfff) return 0;
    return 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00);
}

/* Returns the number of bytes written. */
static size_t write_utf8(uint32_t code, char *out)
{
    static const uint8_t leads[] = {0, 0xc0, 0xe0, 0xf0};
    size_t last = (size_t)(code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
    for (size_t i = last; i > 0; i--, code >>= 6)
        out[i] = (char)(0x80 | (code & 0x3f));
    out[0] = (char)(leads[last] | code);
    return last + 1;
}

/* Reads a string, from after its opening quotation mark. The caller frees OUT_STRING. */
static bool read_string(struct json_parser *parser, char **out_string)
{
    size_t size = 0;
    while (*parser->next != '"') {
        if ((uint8_t)*parser->next < ' ')
            return fail(parser, "a string is not closed, or contains a control character");
        if (*parser->next != '\\') {
            parser->scratch[size++] = *parser->next++;
            continue;
        }
        uint32_t code = read_escape(parser);
        if (code == 0) return fail(parser, "a string contains an invalid escape");
        size += write_utf8(code, parser->scratch + size);
    }
    parser->next++;
    if (!kz_utf8_is_text(parser->scratch, size)) return fail(parser, "a string is not valid UTF-8");
    *out_string = memcpy(kz_alloc_zeroed(size + 1), parser->scratch, size);
    return true;
}

static bool read_number(struct json_parser *parser, struct kz_json_value *value)
{
    const char *start = parser->next;
    (void)take(parser, "-");
    if (!take(parser, "0") && !take_all(parser, DIGITS)) return fail(parser, "a value is expected");

    const char *integer_end = parser->next;
    if (take(parser, ".") && !take_all(parser, DIGITS)) return fail(parser, "a digit is expected");
    if (take(parser, "e") || take(parser, "E")) {
        if (!take(parser, "+")) (void)take(parser, "-");
        if (!take_all(parser, DIGITS)) return fail(parser, "a digit is expected");
    }
    if (parser->next != integer_end) {
        value->json.type = JSON_REAL;
        value->real = strtod(start, NULL);
        return isfinite(value->real) || fail(parser, "a number is too large");
    }
    errno = 0;
    value->json.type = JSON_INTEGER;
    value->integer = strtoll(start, NULL, 10);
    return errno == 0 || fail(parser, "a number is too large");
}

static bool read_value(struct json_parser *parser, unsigned depth, struct kz_json_value *value);

static bool read_array(struct json_parser *parser, unsigned depth, struct kz_json_value *array)
{
    array->json.type = JSON_ARRAY;
    if (take_token(parser, "]")) return true;
    do {
        struct kz_json_value *element = kz_json_value_create(JSON_NULL);
        kz_json_value_append(array, "", &element->json);
        if (!read_value(parser, depth + 1, element)) return false;
    } while (take_token(parser, ","));
    return take_token(parser, "]") || fail(parser, "',' or ']' is expected");
}

static bool read_object(struct json_parser *parser, unsigned depth, struct kz_json_value *object)
{
    object->json.type = JSON_OBJECT;
    if (take_token(parser, "}")) return true;
    do {
        char *key = NULL;
        if (!take_token(parser, "\"")) return fail(parser, "a name in quotation marks is expected");
        if (!read_string(parser, &key)) return false;

        size_t count = object->count;
        struct kz_json_value *member = kz_json_value_create(JSON_NULL);
        (void)json_object_set_new(&object->json, key, &member->json);
        free(key);
        if (object->count == count && (parser->flags & JSON_REJECT_DUPLICATES) != 0)
            return fail(parser, "an object has the same name twice");
        if (!take_token(parser, ":")) return fail(parser, "':' is expected");
        if (!read_value(parser, depth + 1, member)) return false;
    } while (take_token(parser, ","));
    return take_token(parser, "}") || fail(parser, "',' or '}' is expected");
}

/* Fills in VALUE, which is null at first, and which the caller releases even after a failure. */
static bool read_value(struct json_parser *parser, unsigned depth, struct kz_json_value *value)
{
    skip_space(parser);
    if (depth > JSON_PARSER_MAX_DEPTH) return fail(parser, "values are nested too deeply");
    if (take(parser, "{")) return read_object(parser, depth, value);
    if (take(parser, "[")) return read_array(parser, depth, value);
    if (depth == 1 && (parser->flags & JSON_DECODE_ANY) == 0)
        return fail(parser, "'[' or '{' is expected");
    if (take(parser, "\"")) {
        value->json.type = JSON_STRING;
        return read_string(parser, &value->string);
    }
    if (take(parser, "true"))
        value->json.type = JSON_TRUE;
    else if (take(parser, "false"))
        value->json.type = JSON_FALSE;
    else if (!take(parser, "null") && !read_number(parser, value))
        return false;
    /* Jansson ignores a NUL that directly follows a number or a literal. */
    if (parser->next < parser->end && *parser->next == '\0') parser->next++;
    return true;
}

json_t *json_loadb(const char *buffer, size_t buflen, size_t flags, json_error_t *error)
{
    KZ_ASSERT((flags &
               ~(size_t)(JSON_REJECT_DUPLICATES | JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK)) == 0);
    char *text = memcpy(kz_alloc_zeroed(buflen + 1), buffer, buflen);
    struct json_parser parser = {text, text + buflen, kz_alloc_zeroed(buflen + 1), flags, NULL};
    struct kz_json_value *value = kz_json_value_create(JSON_NULL);

    if (read_value(&parser, 1, value) && (flags & JSON_DISABLE_EOF_CHECK) == 0) {
        skip_space(&parser);
        if (parser.next != parser.end) parser.fault = "the end of the file is expected";
    }
    if (error != NULL) {
        *error = (json_error_t){.line = 1, .position = (int)(parser.next - text)};
        for (int i = 0; i < error->position; i++)
            error->line += text[i] == '\n';
        if (parser.fault != NULL)
            (void)snprintf(error->text, sizeof error->text, "%s", parser.fault);
    }
    free(parser.scratch);
    free(text);
    if (parser.fault == NULL) return &value->json;
    json_decref(&value->json);
    return NULL;
}
