/* SPDX-License-Identifier: Apache-2.0 */
/* What the subcommands of `kezek` share. */
#ifndef KZ_CLI_CLI_H
#define KZ_CLI_CLI_H

#include "client/common/json/field_text.h"
#include "client/common/protocol/result_fields.h"

#include <jansson.h>
#include <kezek/kezek_client.h>
#include <stdbool.h>

/* The interface's exit codes (`kezek --help` tells them). */
enum exit_code {
    EXIT_OK = 0,
    EXIT_REFUSED = 1,
    EXIT_USAGE = 2,
    EXIT_UNAVAILABLE = 3,
    EXIT_NOT_FOUND = 4,
    EXIT_CONFLICT = 5,
    EXIT_NOT_ALLOWED = 6,
    EXIT_NOT_VERIFIED = 7,
};

enum output_format { FORMAT_TABLE, FORMAT_SIMPLE, FORMAT_JSON, FORMAT_JSONL };

#define PARAMETERS_MAX 32
#define NAME_SIZE      32 /* of a parameter's name */
#define VALUE_SIZE     KZ_ALLOWED_SIZE

/* A value with a name: the option "--birth-year 2021", or a word in the place of one. */
struct parameter {
    char name[NAME_SIZE]; /* "birth_year" */
    const char *value;
};

/* A command line, read. */
struct cli {
    const char *endpoints;    /* NULL: those of the cluster file */
    const char *cluster_file; /* NULL: none */
    const char *key_file;     /* NULL: the library knows */
    enum output_format format;
    uint32_t timeout_ms; /* 0: not given */
    uint32_t actor;
    uint8_t request[16];
    bool local;
    bool help;
    bool version;
    struct parameter parameters[PARAMETERS_MAX];
    int parameter_count;
    const char *const *words; /* what is no option: first the subcommand's name */
    int word_count;
    /* Connects to something else than nodes; NULL: to the nodes. `kezek-audit` asks the past so. */
    struct kezek_connection *(*connect)(void *data);
    void *data_of_connect;
    /* Told where the connection to the nodes stands; NULL: nobody wants to know. */
    void (*on_state)(void *data, const struct kezek_state *state);
    void *data_of_state;
};

/* A subcommand. Its parameters are options, and words may stand for the first of them. */
struct subcommand {
    const char *name;  /* "apply", "endpoint status" */
    const char *usage; /* what stands behind the name */
    const char *help;  /* one line */
    int (*run)(const struct cli *cli, const struct subcommand *self);
    const char *words;      /* names of the parameters that words fill, in order; "…" at the end:
                               the last one takes all words that are left */
    const char *options;    /* names of further parameters */
    const char *entry_type; /* of a command that appends; its fields are parameters too */
};

/* subcommands.c */
extern const struct subcommand kz_subcommands[];
extern const int kz_subcommand_count;

/* Finds the subcommand whose name WORDS begin with, which has OUT_USED of them. Returns: NULL when
 * there is none. */
const struct subcommand *kz_cli_find(const char *const *words, int count, int *out_used);

/* An option that every command has. */
struct common_option {
    const char *name;  /* "timeout"; one letter: with one dash */
    const char *value; /* what its value is like: "true|false", "FILE …"; NULL: it is a flag */
    const char *help;
    /* Takes the value; NULL of a flag. Returns: false after it has said what is wrong. */
    bool (*read)(struct cli *cli, const char *text);
};

/* arguments/global_options.c */
extern const struct common_option kz_common_options[];
extern const int kz_common_option_count;

/* ---- arguments/parameters.c: what a subcommand's parameters are ---- */

struct described {
    char option[NAME_SIZE]; /* "birth-year" */
    char value[VALUE_SIZE]; /* "YEAR", "ordinary|correctional" */
    const char *help;       /* may be empty */
};

/* Describes parameter NUMBER, from 0, of a subcommand; those that words may stand for come first,
 * in the words' order. Returns: false behind the last one. */
bool kz_cli_describe(const struct subcommand *subcommand, int number, struct described *out);

/* Takes the next of the names with spaces between them at *NEXT. Returns: false at the end. */
bool kz_cli_next_name(const char **next, char out[static NAME_SIZE]);

/* Writes the option of a parameter: "birth-year" of "birth_year". */
void kz_cli_option_name(const char *name, char out[static NAME_SIZE]);

/* Returns: the fields of the subcommand's entry; NULL when it appends none. */
const struct kz_schema *kz_cli_schema(const struct subcommand *subcommand);

/* ---- arguments/values.c: what was given ---- */

/* Returns: the value of a parameter, NULL when it was not given. */
const char *kz_cli_value(const struct cli *cli, const char *name);

/* Reads a number from MIN to MAX. Returns: false after it has said that the option of parameter
 * NAME is none. */
bool kz_cli_number(const char *text, const char *name, uint64_t min, uint64_t max,
                   uint64_t *out_number);

/* Reads a parameter's number (kz_cli_number). OUT_NUMBER keeps its value when it was not given. */
bool kz_cli_number_value(const struct cli *cli, const char *name, uint64_t min, uint64_t max,
                         uint64_t *out_number);

/* ---- arguments/parser.c: the command line ---- */

/* Reads the options of COUNT words, which it sorts: what is no option comes first. Returns: false
 * after it has said what is wrong. */
bool kz_cli_read(struct cli *cli, int count, char **words);

/* Checks the options that the subcommand has, and lets words stand for parameters; CLI's words
 * become those that are left for "…". USED words are the subcommand's name. Returns: false after it
 * has said what is wrong. */
bool kz_cli_bind(struct cli *cli, const struct subcommand *subcommand, int used);

/* ---- arguments/help.c ---- */

void kz_cli_print_help(FILE *out);
void kz_cli_print_subcommand_help(const struct subcommand *subcommand);

/* Says that there is no such command, and which one is nearest. Returns: EXIT_USAGE. */
int kz_cli_unknown_command(const char *const *words, int count);

/* ---- arguments/completion.c ---- */

/* Prints what may stand in the place of the last of WORDS. Returns: EXIT_OK. */
int kz_cli_complete(const char *const *words, int count);

/* ---- arguments/suggest.c ---- */

/* Returns: the one of COUNT names that is nearest to TEXT; "" when none is near. */
const char *kz_cli_nearest(const char *text, const char *const *names, int count);

/* ---- connect.c ---- */

/* Says "kezek: …" on standard error. Returns: CODE, for `return kz_cli_fail(EXIT_USAGE, …)`. */
int kz_cli_fail(int code, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Says how a subcommand is used. Returns: EXIT_USAGE. */
int kz_cli_fail_usage(const struct subcommand *subcommand);

/* Connects as the command line says, with a timeout of DEFAULT_TIMEOUT_MS unless one was given, to
 * the leader unless ANY_NODE; NULL after it has said why not. */
struct kezek_connection *kz_cli_connect(const struct cli *cli, bool any_node,
                                        uint32_t default_timeout_ms);

/* The exit code for a library's code and the rules' word (NULL: none). */
int kz_cli_exit_code(enum kezek_code code, const char *result);

/* Says why ANSWER is none. Returns: the exit code for that. */
int kz_cli_fail_answer(const struct kezek_answer *answer);

/* Returns: how fresh an answer has to be: of any age with --local. */
enum kezek_freshness kz_cli_freshness(const struct cli *cli);

/* What the rules' word means for an entry of TYPE; the same for an OUTCOME, which may say more: who
 * asked and why that was wrong, or which field is out of its range. Valid until the next call. */
const char *kz_cli_explain(const char *result, const char *type);
const char *kz_cli_why(const struct kezek_outcome *outcome, const char *type);

/* ---- commands/territory.c ---- */

/* Asks for a territory as it is now. Returns: the library's code, with ERROR when it is not OK. */
enum kezek_code kz_cli_ask_territory(struct kezek_connection *connection, const struct cli *cli,
                                     uint32_t number, struct kezek_territory *out_territory,
                                     struct kezek_error *error);

/* Says so when COMMAND, accepted at TIME (0: not known), changed the clock of TERRITORY, as it was
 * before, between a morning and its evening. */
void kz_cli_warn_of_clock(const struct kezek_command *command,
                          const struct kezek_territory *territory, int64_t time);

/* ---- commands/application.c ---- */

/* Says so when COMMAND, accepted, let a child go with a twin that does not go with it (R35). */
void kz_cli_warn_of_twin(struct kezek_connection *connection, const struct kezek_command *command);

/* ---- commands/kindergarten.c ---- */

/* Looks for a kindergarten, as it is now, in all territories. Returns: the library's code, with
 * ERROR when it is neither OK nor KEZEK_NOT_FOUND. */
enum kezek_code kz_cli_ask_kindergarten(struct kezek_connection *connection, uint32_t number,
                                        struct kezek_kindergarten *out_kindergarten,
                                        struct kezek_error *error);

/* ---- commands/actor.c ---- */

/* Returns: EXIT_OK when COMMAND makes an actor, or changes one person's role or key. Else the exit
 * code, after it has said whose number it is. */
int kz_cli_check_actor(struct kezek_connection *connection, const struct kezek_command *command);

/* ---- commands/last_administrator.c ---- */

/* Says on standard error when the administrators of all territories have one key in all. */
void kz_cli_warn_of_one_administrator(const struct cli *cli);

/* ---- commands/close_register.c ---- */

/* Asks whoever sits at a terminal before COMMAND closes the register of TERRITORY. Returns: EXIT_OK
 * to go on; else the exit code, after it has said that nothing was changed. */
int kz_cli_ask_before_closing(const struct kezek_command *command,
                              const struct kezek_territory *territory);

/* Says that COMMAND closed the register of TERRITORY, as it was before. */
void kz_cli_tell_closed(const struct kezek_command *command,
                        const struct kezek_territory *territory);

/* ---- refusal.c ---- */

#define REFUSAL_TEXT_SIZE 160

/* Writes why COMMAND had RESULT, from what is there now. Returns: false when that tells no more
 * than kz_cli_explain(). */
bool kz_cli_explain_refusal(struct kezek_connection *connection,
                            const struct kezek_command *command, const char *result,
                            char out[static REFUSAL_TEXT_SIZE]);

/* ---- commands/watch.c ---- */

#define ENTRY_LINE_SIZE 8192

#define WAY_BACK                                                                                  \
    "If more than half of the voting nodes are lost for good, see FAILURES.md in the operator's " \
    "guide."

#define WATCH_REFUSED                                                                              \
    "not_allowed: the ledger's entries are for operators, auditors and portals; an administrator " \
    "makes your key one of these: kezek help actor set"

/* Writes an applied entry's export line. Returns: false when this program does not know its format.
 */
bool kz_cli_entry_line(const struct kezek_entry *entry, char out[static ENTRY_LINE_SIZE]);

/* Writes what was sent and its result as a line; what OUTCOME does not tell is left out (the term;
 * the time of a repeated one). Returns: false when nothing was sent. */
bool kz_cli_outcome_line(const struct kezek_outcome *outcome, char out[static ENTRY_LINE_SIZE]);

/* Reads the export line of entry INDEX from the ledger. Returns: false when it did not come. */
bool kz_cli_fetch_line(struct kezek_connection *connection, uint64_t index,
                       char out[static ENTRY_LINE_SIZE]);

/* Asks where the applied entries end, which tells too whether a node is there at all. Returns: an
 * exit code; after it has said what is wrong. */
int kz_cli_find_end(const struct cli *cli, struct kezek_connection *connection,
                    uint64_t *out_index);

/* ---- output.c ---- */

bool kz_cli_is_json(const struct cli *cli);

/* Prints ROWS, an array of flat objects with equal keys, and drops the reference. ONE: rows is a
 * single thing, shown as name and value, and as one object in JSON. Returns: EXIT_OK. */
int kz_cli_print(const struct cli *cli, json_t *rows, bool one);

/* Prints a single object in the same way, and drops the reference. Returns: EXIT_OK. */
int kz_cli_print_one(const struct cli *cli, json_t *object);

/* Returns: a time of milliseconds: the number for machines, local time at OFFSET_MINUTES for
 * people; hex digits; null for 0. */
json_t *kz_cli_time(const struct cli *cli, int64_t time_ms, int32_t offset_minutes);
json_t *kz_cli_hex(const uint8_t *bytes, size_t size);
json_t *kz_cli_number_or_null(uint64_t number);

/* Adds a member to an object and takes the value over. */
void kz_cli_add(json_t *object, const char *key, json_t *value);

/* ---- result_json.c: what answers tell ---- */

/* Adds the fields of THING, which is libkezek's struct for ITEM, to an object: those in NAMES, with
 * spaces between. "number:application" is the field `number`, shown as `application`. After "…"
 * come all others but those with a minus, so a new field is shown without being named. Times are
 * local at OFFSET_MINUTES for people. */
void kz_cli_add_fields(const struct cli *cli, json_t *object, enum kz_item item, const void *thing,
                       const char *names, int32_t offset_minutes);

/* Writes the value of THING's field NAME as kezek_command_set() takes it. Returns: false when there
 * is no such field, or no value. */
bool kz_cli_field_value(enum kz_item item, const void *thing, const char *name,
                        char out[static KZ_TEXT_SIZE_MAX]);

/* ---- query.c ---- */

#define KZ_CLI_PAGE 1024 /* things of a list that are asked for at once */

/* What a question's rows are made with. */
struct asked {
    const struct cli *cli;
    const uint64_t *numbers; /* positions: what was asked */
    unsigned unknown;        /* positions: of no application */
    bool by_number;          /* the rows are to be sorted by their first value, a number */
    const char *none;        /* said when there is no row */
    json_t *rows;
};

/* Connects, asks QUESTION, page by page until there is no next one, and prints the rows that ADD
 * has added to ASKED. WHAT names what was not found: "territory 9". Returns: the exit code. */
int kz_cli_ask(const struct cli *cli, struct kezek_question *question,
               void (*add)(struct asked *asked, const struct kezek_answer *answer),
               struct asked *asked, bool one, const char *what);

/* The same for a question about the territory that the command line names. */
int kz_cli_ask_of_territory(const struct cli *cli, const struct subcommand *self,
                            enum kezek_question_what what,
                            void (*add)(struct asked *asked, const struct kezek_answer *answer),
                            struct asked *asked, bool one);

/* ---- commands/snapshot.c ---- */

struct kz_error;

/* Says what is wrong with a ledger on disk. Returns: the exit code for that. */
int kz_cli_fail_ledger(const struct kz_error *error);

/* ---- The subcommands, each in the file of its noun ---- */

int kz_cli_entry(const struct cli *cli, const struct subcommand *self);
int kz_cli_load(const struct cli *cli, const struct subcommand *self);
int kz_cli_watch(const struct cli *cli, const struct subcommand *self);
int kz_cli_checkpoint(const struct cli *cli, const struct subcommand *self);
int kz_cli_show(const struct cli *cli, const struct subcommand *self);
int kz_cli_position(const struct cli *cli, const struct subcommand *self);
int kz_cli_queue(const struct cli *cli, const struct subcommand *self);
int kz_cli_bulletins(const struct cli *cli, const struct subcommand *self);
int kz_cli_places(const struct cli *cli, const struct subcommand *self);
int kz_cli_request(const struct cli *cli, const struct subcommand *self);
int kz_cli_territory_show(const struct cli *cli, const struct subcommand *self);
int kz_cli_key_show(const struct cli *cli, const struct subcommand *self);
int kz_cli_cluster_describe(const struct cli *cli, const struct subcommand *self);
int kz_cli_territory_list(const struct cli *cli, const struct subcommand *self);
int kz_cli_kindergarten_list(const struct cli *cli, const struct subcommand *self);
int kz_cli_actor_list(const struct cli *cli, const struct subcommand *self);
int kz_cli_endpoint_health(const struct cli *cli, const struct subcommand *self);
int kz_cli_endpoint_status(const struct cli *cli, const struct subcommand *self);
int kz_cli_snapshot_save(const struct cli *cli, const struct subcommand *self);
int kz_cli_snapshot_status(const struct cli *cli, const struct subcommand *self);
int kz_cli_snapshot_restore(const struct cli *cli, const struct subcommand *self);
int kz_cli_member_list(const struct cli *cli, const struct subcommand *self);
int kz_cli_member_add(const struct cli *cli, const struct subcommand *self);
int kz_cli_member_update(const struct cli *cli, const struct subcommand *self);
int kz_cli_member_promote(const struct cli *cli, const struct subcommand *self);
int kz_cli_member_remove(const struct cli *cli, const struct subcommand *self);
int kz_cli_leader_move(const struct cli *cli, const struct subcommand *self);
int kz_cli_clock_show(const struct cli *cli, const struct subcommand *self);
int kz_cli_clock_accept(const struct cli *cli, const struct subcommand *self);

#endif
