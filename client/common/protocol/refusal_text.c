/* SPDX-License-Identifier: Apache-2.0 */
/* Why a node or the rules refuse something, in words. */
#include "client/common/protocol/messages.h"

#include <stdio.h>

#define OF_FULL_DISK "'s disk is full; reads go on, writes wait until an operator makes room"

const char *kz_reason_text(uint8_t reason)
{
    static const char *const texts[KZ_REASON_END] = {
        [KZ_REASON_NONE] = "no reason was given",
        [KZ_REASON_NO_LEADER] = "the node has no leader at the moment; try again shortly; "
                                "`kezek endpoint health` says why",
        [KZ_REASON_CLOCK] =
            "the nodes' clocks disagree, or are told late: type `kezek clock show`, "
            "and set the wrong ones right",
        [KZ_REASON_DISK_FULL] = "the node" OF_FULL_DISK,
        [KZ_REASON_STARTING] =
            "the node is starting; `systemctl status kezekd` says what it waits for",
        [KZ_REASON_LEDGER_FULL] = "the ledger is near 2^32 entries and takes no more",
        [KZ_REASON_REFUSALS] = "too many entries of this actor were refused in this minute; "
                               "look at why before trying again",
        [KZ_REASON_PENDING] = "too many commands are in flight; try again shortly",
        [KZ_REASON_RECORD] =
            "the node can not read the command as exactly one record; if the node is older "
            "than this program, upgrade the nodes first",
        [KZ_REASON_TYPE] = "only the clock or the cluster itself writes entries of this type",
        [KZ_REASON_STOPPING] = "the node is stopping; ask another one",
        [KZ_REASON_MEMBERS] = "the members can not be changed so",
        [KZ_REASON_NO_MEMBER] = "the cluster has no member of that number",
        [KZ_REASON_CHANGING] = "another change of the members is in progress; try again shortly",
        [KZ_REASON_MEMORY_FULL] = "the nodes have no memory left for this; new applications are "
                                  "refused first; an operator adds memory, or raises "
                                  "--state-memory",
        [KZ_REASON_NO_ACTOR] = "no actor has this key: type `kezek key show`, and give the 64 "
                               "digits to an administrator, who types `kezek actor set`",
        [KZ_REASON_OTHER_KEY] = "this key is not the actor's: take the key of the actor that is "
                                "named, or name the one that has this key",
        [KZ_REASON_ROLE] = "the actor's role may not ask for this",
        [KZ_REASON_NOT_SIGNED] = "commands of this actor have to be signed with its key",
        [KZ_REASON_SIGNATURE] = "the signature is not that of this command, made with this key for "
                                "this cluster",
        [KZ_REASON_SIGNED_AT] = "the command was not signed within 5 minutes of the node's clock: "
                                "set the clock of the machine that signs, and sign it again",
        [KZ_REASON_NO_REQUEST] = "a signed command needs a request id, or it could be replayed",
        [KZ_REASON_CODE] = "the family's code is missing or wrong; a clerk can give a new one",
        [KZ_REASON_NOT_LOCAL] =
            "the ledger has no actors yet: type this on the leader's own "
            "machine (`kezek endpoint status` names it), `kezek actor set` first",
        [KZ_REASON_RULES] = "not all nodes know the rules that this needs yet; try again when each "
                            "runs the new version",
        [KZ_REASON_BEHIND] = "the node is not connected, or does not have the ledger yet; try "
                             "again when it has caught up",
        [KZ_REASON_CLOCK_STEP] = "the last entry is over 24 hours old: type `kezek clock show`; if "
                                 "the clocks are right, "
                                 "type `kezek clock accept`",
    };
    return reason < KZ_REASON_END ? texts[reason] : "a reason that this version does not know";
}

void kz_reason_write(uint8_t reason, uint64_t node, char out[static KZ_REASON_SIZE_MAX])
{
    if (reason == KZ_REASON_DISK_FULL && node != 0)
        (void)snprintf(out, KZ_REASON_SIZE_MAX, "node %llu" OF_FULL_DISK, (unsigned long long)node);
    else
        (void)snprintf(out, KZ_REASON_SIZE_MAX, "%s", kz_reason_text(reason));
}

const char *kz_result_text(uint8_t result)
{
    static const char *const texts[KZ_RESULT_END] = {
        [KZ_RESULT_CONFLICT] = "an earlier command with this request id was a different one",
        [KZ_RESULT_NOT_ALLOWED] = "this actor may not do that here",
        [KZ_RESULT_UNKNOWN_TERRITORY] = "there is no such territory",
        [KZ_RESULT_UNKNOWN_KINDERGARTEN] = "there is no such kindergarten",
        [KZ_RESULT_UNKNOWN_APPLICATION] = "there is no such application",
        [KZ_RESULT_INVALID] = "a value is not allowed, or does not fit the others",
        [KZ_RESULT_WRONG_STATE] = "the application's state does not allow it",
        [KZ_RESULT_DUPLICATE] = "the child has a live application of this kind in the territory",
        [KZ_RESULT_WRONG_TERRITORY] = "the kindergarten belongs to another territory",
        [KZ_RESULT_CLOSED] = "the kindergarten is closed",
        [KZ_RESULT_NO_ACCESS] = "its places are kept for those who are called first",
        [KZ_RESULT_NO_PLACE] = "there are not that many free places",
    };
    const char *text = result < KZ_RESULT_END ? texts[result] : NULL;
    return text == NULL ? "the rules refuse it" : text;
}
