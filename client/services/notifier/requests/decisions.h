/* SPDX-License-Identifier: Apache-2.0 */
/* The actions on the reasons for decisions. openapi.json describes their requests and responses. */
#ifndef KZ_NOTIFIER_REQUESTS_DECISIONS_H
#define KZ_NOTIFIER_REQUESTS_DECISIONS_H

#include "client/services/notifier/requests/request.h"

json_t *kz_request_list_decisions(const struct kz_notifier_request *request);

/* Stores a reason. Its author can replace it until its command is in the ledger. */
json_t *kz_request_add_decision(const struct kz_notifier_request *request);

#endif
