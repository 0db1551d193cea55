#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""usage: pseudonym.py IIN

Prints a child's pseudonym, for libkezek. KEZEK_PORTAL is the gateway's URL, and KEZEK_KEY names a partner's key."""
import os
import sys

import kezek

if len(sys.argv) != 2:
    sys.exit(__doc__)
try:
    partner = kezek.Partner(os.environ.get("KEZEK_PORTAL", ""), kezek.Key(os.environ.get("KEZEK_KEY", "company.key")))
    child, = partner.post("pseudonyms", body={"iin": sys.argv[1:]}, request_id=kezek.new_request_id()).json["child"]
except kezek.Error as error:
    sys.exit(f"pseudonym.py: {error}")
print(child or sys.exit(f'pseudonym.py: "{sys.argv[1]}" is not a valid identity number'))
