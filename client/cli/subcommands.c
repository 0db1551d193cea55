/* SPDX-License-Identifier: Apache-2.0 */
/* The table of subcommands, in the order of `kezek --help`. A description has at most 59
 * characters, so that the list fits in 80 columns. */
#include "client/cli/cli.h"

#include <string.h>

const struct subcommand kz_subcommands[] = {
    {"territory set", "TERRITORY --name NAME --utc-offset-minutes N",
     "Create a territory, or change its name or UTC offset.", kz_cli_entry, "territory", NULL,
     "territory"},
    {"territory show", "TERRITORY", "Show a territory and its policy.", kz_cli_territory_show,
     "territory", NULL, NULL},
    {"territory list", "", "List all territories.", kz_cli_territory_list, NULL, NULL, NULL},
    {"policy set", "TERRITORY [--evening 18:00] [--morning 07:00] …",
     "Change a territory's settings; omitted ones are kept.", kz_cli_entry, "territory", NULL,
     "policy"},
    {"calendar set", "DATE --working true|false", "Declare a date a working day or a holiday.",
     kz_cli_entry, "date", NULL, "calendar"},
    {"kindergarten set", "KINDERGARTEN --territory N --name NAME --open true|false",
     "Create, rename, close or reopen a kindergarten.", kz_cli_entry, "kindergarten", NULL,
     "kindergarten"},
    {"kindergarten list", "TERRITORY", "List the kindergartens of a territory.",
     kz_cli_kindergarten_list, "territory", NULL, NULL},
    {"actor add", "--role ROLE [--territory N] [--kindergarten N] --key-hash HEX",
     "Give a key a role, as a new actor with an unused number.", kz_cli_actor_add, NULL,
     "role territory kindergarten key_hash", NULL},
    {"actor revoke", "KEYHASH|NUMBER", "Revoke all roles of a key.", kz_cli_actor_revoke,
     "key_hash", NULL, NULL},
    {"actor set", "NUMBER --role ROLE --territory N [--kindergarten N] --key-hash HEX",
     "Replace the role, scope or key of the actor with a number.", kz_cli_entry, "number", NULL,
     "actor"},
    {"actor list", "[--activity]", "List the actors with their roles and key hashes.",
     kz_cli_actor_list, NULL, "activity", NULL},
    {"apply", "--territory N --birth-year Y --kind KIND --category CATEGORY --child HEX",
     "Add a child to a queue, and print the receipt.", kz_cli_entry, NULL, "code", "application"},
    {"show", "APPLICATION", "Show an application and its position.", kz_cli_show, "application",
     NULL, NULL},
    {"position", "APPLICATION…", "Show the positions of one or more applications.", kz_cli_position,
     "application …", NULL, NULL},
    {"queue", "TERRITORY YEAR KIND [FIRST [COUNT]]",
     "List the applications of a queue in calling order.", kz_cli_queue,
     "territory birth_year kind first count", NULL, NULL},
    {"reclassify", "APPLICATION CATEGORY [--evidence HEX]", "Change an application's category.",
     kz_cli_entry, "application category", NULL, "reclassify"},
    {"correct", "APPLICATION YEAR KIND", "Correct an application's birth year and kind.",
     kz_cli_entry, "application birth_year kind", NULL, "correct"},
    {"withdraw", "APPLICATION", "Withdraw an application from its queue.", kz_cli_entry,
     "application", "code", "withdraw"},
    {"reinstate", "APPLICATION", "Undo a withdrawal or enrolment that was made by mistake.",
     kz_cli_entry, "application", NULL, "reinstate"},
    {"ready", "APPLICATION", "Resume calls for a resting application.", kz_cli_entry, "application",
     "code", "ready"},
    {"rest", "APPLICATION", "Suspend calls for an application, which keeps its date.", kz_cli_entry,
     "application", "code", "rest"},
    {"wish", "APPLICATION [FIRST [SECOND …]]",
     "Set a family's kindergartens, in order of preference.", kz_cli_entry,
     "application first second third fourth fifth", "code", "wish"},
    {"twin", "APPLICATION TWIN", "Link a child to its twin. Run this once for each child.",
     kz_cli_entry, "application twin", NULL, "twin"},
    {"redate", "APPLICATION WHEN --evidence HEX",
     "Set an application's date to one that documents prove.", kz_cli_entry,
     "application applied_at", NULL, "redate"},
    {"secret", "APPLICATION", "Replace an application's family code.", kz_cli_entry, "application",
     "code", "secret"},
    {"vacancy", "KINDERGARTEN YEAR KIND PLACES", "Report free places in a kindergarten.",
     kz_cli_entry, "kindergarten birth_year kind places", NULL, "vacancy"},
    {"retract", "KINDERGARTEN YEAR KIND PLACES", "Take back free places that were reported.",
     kz_cli_entry, "kindergarten birth_year kind places", NULL, "retract"},
    {"bulletins", "TERRITORY", "List the published places and the calls that are due.",
     kz_cli_bulletins, "territory", NULL, NULL},
    {"places", "TERRITORY", "List the free places by kindergarten.", kz_cli_places, "territory",
     NULL, NULL},
    {"claim", "APPLICATION KINDERGARTEN", "Claim a place for an application.", kz_cli_entry,
     "application kindergarten", "code", "claim"},
    {"decline", "APPLICATION", "Decline a referral, and return its place.", kz_cli_entry,
     "application", "code", "decline"},
    {"extend", "APPLICATION DATE", "Give a referred family more time to bring its documents.",
     kz_cli_entry, "application last_day", NULL, "extend"},
    {"revoke", "APPLICATION", "Cancel a referral to a place that does not exist.", kz_cli_entry,
     "application", NULL, "revoke"},
    {"enrol", "APPLICATION", "Enrol a referred child.", kz_cli_entry, "application", NULL, "enrol"},
    {"request", "HEX", "Show the result of the command with a given request id.", kz_cli_request,
     "id", NULL, NULL},
    {"watch", "[--from INDEX] [--to INDEX]", "Print entries as JSON Lines, as they are applied.",
     kz_cli_watch, NULL, "from to", NULL},
    {"checkpoint", "", "Print the latest checkpoint that the nodes signed.", kz_cli_checkpoint,
     NULL, NULL, NULL},
    {"load", "FILE.jsonl", "Submit the commands in a JSON Lines file.", kz_cli_load, "file", NULL,
     NULL},
    {"snapshot save", "NEWDIR [--data DIR]", "Copy the current ledger into a new directory.",
     kz_cli_snapshot_save, "directory", "data", NULL},
    {"snapshot status", "DIR", "Check a ledger on disk, and show its last index and term.",
     kz_cli_snapshot_status, "directory", NULL, NULL},
    {"snapshot restore", "DIR [--cluster 1=ADDR:PORT[#KEY],2=…]",
     "Create a new cluster from a ledger. Run this on each node.", kz_cli_snapshot_restore,
     "directory", "cluster config data cluster_id administrator", NULL},
    {"key show", "", "Print the hash of your public key, for `actor add`.", kz_cli_key_show, NULL,
     NULL, NULL},
    {"pseudonyms accept", "FINGERPRINT",
     "Make the gateways use other pseudonym keys. A last resort.", kz_cli_pseudonyms_accept,
     "fingerprint", NULL, NULL},
    {"cluster describe", "", "Print a cluster file with the nodes' addresses and keys.",
     kz_cli_cluster_describe, NULL, NULL, NULL},
    {"endpoint health", "", "Check that each node and its cluster can accept writes.",
     kz_cli_endpoint_health, NULL, NULL, NULL},
    {"endpoint status", "", "Show each node's role, term and digest (more with -o json).",
     kz_cli_endpoint_status, NULL, NULL, NULL},
    {"member list", "", "List the members with their roles, connections and lag.",
     kz_cli_member_list, NULL, NULL, NULL},
    {"member add", "ID=PEER-ADDRESS[#KEY] --client ADDRESS [--replaces ID]",
     "Add a node that runs with --join, or replace a lost node.", kz_cli_member_add, "node",
     "client replaces", NULL},
    {"member update", "ID=PEER-ADDRESS --client ADDRESS",
     "Record a member's new addresses in the ledger.", kz_cli_member_update, "node", "client",
     NULL},
    {"member promote", "ID", "Promote a standby to a voter once it has caught up.",
     kz_cli_member_promote, "node", NULL, NULL},
    {"member remove", "ID", "Remove a node from the cluster.", kz_cli_member_remove, "node", NULL,
     NULL},
    {"leader move", "[ID]", "Transfer the leadership to another voter.", kz_cli_leader_move, "node",
     NULL, NULL},
    {"clock show", "", "Show the nodes' clocks, and whether they block writes.", kz_cli_clock_show,
     NULL, NULL, NULL},
    {"clock accept", "", "Confirm the nodes' time after 24 hours without an entry.",
     kz_cli_clock_accept, NULL, NULL, NULL},
};

const int kz_subcommand_count = (int)(sizeof kz_subcommands / sizeof kz_subcommands[0]);

const struct subcommand *kz_cli_find(const char *const *arguments, int count, int *out_used)
{
    for (int i = 0; i < kz_subcommand_count; i++) {
        const char *name = kz_subcommands[i].name;
        size_t first = strcspn(name, " ");
        if (count < 1 || strlen(arguments[0]) != first || strncmp(arguments[0], name, first) != 0)
            continue;
        if (name[first] == '\0') {
            *out_used = 1;
            return &kz_subcommands[i];
        }
        if (count >= 2 && strcmp(arguments[1], name + first + 1) == 0) {
            *out_used = 2;
            return &kz_subcommands[i];
        }
    }
    return NULL;
}
