# SPDX-License-Identifier: Apache-2.0
"""The files and directories of an installed Kezek."""
from pathlib import Path

CONFIG = Path("/etc/kezek")
NODE_CONFIG = CONFIG / "kezekd.conf"
GATEWAY_CONFIG = CONFIG / "gateway.conf"
NOTIFIER_CONFIG = CONFIG / "messages.conf"
CLUSTER_FILE = CONFIG / "cluster.kezek"
MAIL_LOGIN = CONFIG / "mail-login"
LOG_KEY = CONFIG / "log-key"
ALERT_SCRIPT = CONFIG / "tell"

NODE_DATA = Path("/var/lib/kezek")
OLD_NODE_DATA = NODE_DATA / "old"
GATEWAY_KEY = Path("/var/lib/kezek-gateway/key")
HEAD_INVITATIONS = Path("/var/lib/kezek-gateway/ledger/invitations")
NOTIFIER_KEY = Path("/var/lib/kezek-messages/key")
ADDRESSES = Path("/var/lib/kezek-messages/addresses")
PSEUDONYM_KEYS = Path("/var/lib/kezek-pseudonyms/keys")

BACKUP = Path("/var/lib/kezek-backup")
BACKUP_KEY = BACKUP / "key"
BACKUP_LEDGER = BACKUP / "ledger"
BACKUP_ARCHIVES = BACKUP / "secrets"

SETUP = Path("/var/lib/kezek-setup")
NOTIFIER_STORE_ID = SETUP / "notifier-store-id"
STATE = SETUP / "state.json"
UNDO_LOG = SETUP / "undo.json"
MOVES = SETUP / "moves.json"
MACHINE_KEY = SETUP / "key"
HISTORY = SETUP / "history.json"
ROSTER = SETUP / "roster.json"
GUEST_KEYS = SETUP / "guest-keys.json"
RIGHTS = SETUP / "rights.json"
RECOVERY_PATHS = SETUP / "recovery-paths"
ARCHIVE_COPY = SETUP / "secrets.age"
RETIRED = SETUP / "retired"
SAVED_ALERTS = SETUP / "alerts.json"
LOG_OPTIONS = SETUP / "log-options"
ACCEPTED_INVITATION = SETUP / "invitation.json"
DOWNLOADED_BACKUP = SETUP / "restore"
TRIAL_RESTORE = SETUP / "trial-restore"
ROOT_KEY = Path("/root/.config/kezek/key")

# These are in memory, so that a full or read-only disk does not prevent the alert.
RUNTIME = Path("/run/kezek-setup")
LOCK = RUNTIME / "lock"
ALERTS = RUNTIME / "alerts.json"
ALERTS_LOCK = RUNTIME / "alerts.lock"
ALERT_ROUTE = RUNTIME / "route.json"
OWN_STATEMENT = RUNTIME / "statement.json"
RECEIVED_STATEMENTS = RUNTIME / "statements.json"
CLOCK = RUNTIME / "clock"
LAST_ROUND = RUNTIME / "round.json"
UPKEEP_METRICS = Path("/run/kezek-upkeep.prom")
BACKUP_STATUS = Path("/run/kezek-backup/status")
LAST_EXCHANGE = RUNTIME / "exchanged"
LAST_CERTIFICATE_REQUEST = RUNTIME / "certificate-requested"
ROSTER_IN_MEMORY = RUNTIME / "roster.json"

MAILBOXES = Path("/var/lib/kezek-transfer")

NGINX_CONFIG = Path("/etc/nginx/nginx.conf")
NGINX_LIMITS = Path("/etc/nginx/modules-enabled/90-kezek.conf")
NGINX_SITE = Path("/etc/nginx/sites-enabled/kezek.conf")
NGINX_TEMPLATE = Path(__file__).resolve().parents[2] / "nginx/kezek.conf"
CERTIFICATE_COPY = Path("/etc/ssl/kezek/certificate.pem")
CERTIFICATE_KEY_COPY = Path("/etc/ssl/kezek/key.pem")
CERTBOT = Path("/etc/letsencrypt")
CERTBOT_ENVIRONMENT = CONFIG / "certbot.env"
CERTBOT_DROP_IN = Path("/etc/systemd/system/certbot.service.d/kezek.conf")

MANUAL = Path("/usr/share/doc/kezek/docs/operating")
