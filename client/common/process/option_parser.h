/* SPDX-License-Identifier: Apache-2.0 */
/* The table-driven option parser of kezekd, kezek-gateway, kezek-audit and kezek-bench. One table
 * defines a program's command line, the keys of its configuration file, its defaults and its help.
 * (`kezek` has its own parser, because its options come from the schema of the entry types.)
 *
 * An option is written as `--name VALUE` or `--name=VALUE` on the command line, and as
 * `name = VALUE` in a configuration file. The command line overrides the file. */
#ifndef KZ_PROCESS_OPTION_PARSER_H
#define KZ_PROCESS_OPTION_PARSER_H

#include "client/common/process/config_file.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_OPTIONS_MAX 32  /* The most options that one command can have. */
#define KZ_HELP_WIDTH  100 /* The columns that the help of an option table may fill. */

struct kz_option;

/* Validates TEXT and stores its value in OPTION's `out`. Errors: KZ_USAGE, with a message that
 * begins with the option's name. */
typedef enum kz_status kz_option_parse_fn(const struct kz_option *option, const char *text,
                                          struct kz_error *error);

enum kz_option_flag {
    KZ_OPTION_REQUIRED = 1 << 0,
    /* The option is not accepted in a configuration file. */
    KZ_OPTION_COMMAND_LINE_ONLY = 1 << 1,
    /* The option may be given several times. Its parse function is called for each value. */
    KZ_OPTION_REPEATABLE = 1 << 2,
    /* The value may be given without the option's name. At most one option has this flag. */
    KZ_OPTION_POSITIONAL = 1 << 3,
    /* The value is not a path or an address, so quotation marks and `#` are a part of it. */
    KZ_OPTION_VERBATIM = 1 << 4,
    /* The option has no effect, and is accepted only because stored configuration files name it.
     * The help omits it. */
    KZ_OPTION_OBSOLETE = 1 << 5,
};

struct kz_option {
    const char *name; /* The option's name with its dashes, as in "--data". */
    kz_option_parse_fn *parse;
    void *out; /* The variable that receives the value. `parse` determines its type. */
    uint64_t min;
    uint64_t max;
    unsigned flags;    /* Bits of enum kz_option_flag. */
    unsigned commands; /* One bit for each subcommand that has the option, or 0 for all. */
    /* The default, as text that `parse` accepts, or NULL if there is none. */
    const char *default_value;
    const char *value_name; /* The value's name in the help, as in "DIR". */
    const char *help;       /* The description, without its final period. NULL only if obsolete. */
};

struct kz_option_parser {
    /* The command that prints the help. Error messages tell the user to run it. */
    const char *help_command;
    size_t count;
    struct kz_option options[KZ_OPTIONS_MAX];
    bool on_command_line[KZ_OPTIONS_MAX];
    /* For each option, its line number in the configuration file, or 0 if it is not there. */
    unsigned lines[KZ_OPTIONS_MAX];
};

/* Initializes PARSER for one subcommand, and sets that subcommand's options to their defaults.
 * TABLE lists the program's COUNT options. Each option has a bit mask, `commands`, of the
 * subcommands that accept it, and COMMAND is this subcommand's bit. A program without subcommands
 * passes 0. */
void kz_option_parser_init(struct kz_option_parser *parser, const char *help_command,
                           const struct kz_option *table, size_t count, unsigned command);

/* Parses the COUNT arguments that follow the name of the program or subcommand. Errors: KZ_USAGE if
 * an option is unknown or repeated, or if its value is missing or invalid. */
enum kz_status kz_option_parser_read_arguments(struct kz_option_parser *parser, int count,
                                               char *const *arguments, struct kz_error *error);

/* Parses one setting of a configuration file, whatever its section. The value is ignored if the
 * option was already read from the command line. Errors: KZ_USAGE if the key is unknown or
 * repeated, or if the value is invalid. */
enum kz_status kz_option_parser_read_setting(struct kz_option_parser *parser,
                                             const struct kz_config_setting *setting,
                                             struct kz_error *error);

/* Checks that every option with KZ_OPTION_REQUIRED was given. Errors: KZ_USAGE if one is
 * missing. */
enum kz_status kz_option_parser_check_required(const struct kz_option_parser *parser,
                                               struct kz_error *error);

/* Returns true if KEY, which has SIZE bytes and no dashes, names an option. */
bool kz_option_parser_has_key(const struct kz_option_parser *parser, const char *key, size_t size);

/* Returns the line of the configuration file that set the option KEY, or 0 if the option is
 * unknown, was not in the file, or was overridden on the command line. */
unsigned kz_option_parser_line(const struct kz_option_parser *parser, const char *key, size_t size);

/* Records that the option KEY was set at LINE of the configuration file. Use it for a setting that
 * the caller parses itself. */
void kz_option_parser_set_line(struct kz_option_parser *parser, const char *key, unsigned line);

/* Prints each option with its help and default, in the layout that ops/cmake/manual.awk reads. */
void kz_option_parser_print_help(const struct kz_option_parser *parser, FILE *out);

/* Prints one option in that layout, with its DESCRIPTION wrapped to WIDTH columns. VALUE_NAME is ""
 * if the option takes no value. */
void kz_option_print_help(const char *name, const char *value_name, const char *description,
                          int width, FILE *out);

/* ---- Parse functions ---- */

/* Parses an on/off option into a bool. On the command line the option takes no value. In a
 * configuration file its value is `yes` or `no`. */
kz_option_parse_fn kz_option_switch;

/* Parses a decimal number between the option's `min` and `max` into a uint64_t. */
kz_option_parse_fn kz_option_number;

/* Parses a nonempty string option into a const char *, without copying the text. Do not use it for
 * an option that a configuration file can set, because the file's text does not outlive the
 * parsing. */
kz_option_parse_fn kz_option_text;

/* Copies the text, which must not be empty, to a char array of `max` bytes. The values of a
 * repeatable option are joined with commas. */
kz_option_parse_fn kz_option_text_copy;

/* Sets ERROR to `NAME must be EXPECTED, not "TEXT"`, for a parse function. Returns KZ_USAGE. */
enum kz_status kz_option_reject(const struct kz_option *option, const char *text,
                                const char *expected, struct kz_error *error);

/* Prefixes the message in ERROR with "NAME: ", where NAME is an option's name. Returns KZ_USAGE, so
 * that an option's parse function can return the result directly. */
enum kz_status kz_option_prefix_error(const char *name, struct kz_error *error);

/* Parses the SIZE bytes at TEXT as a decimal number without a sign. Returns true if they are a
 * number from MIN to MAX. */
bool kz_number_parse(const char *text, size_t size, uint64_t min, uint64_t max,
                     uint64_t *out_number);

#endif
