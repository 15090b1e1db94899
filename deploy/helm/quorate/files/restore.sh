# shellcheck shell=sh
# A pod that begins the cluster waits for the backup, unless its volume has a member's data.
if [ ! -e "/etc/quorate/members/$KVD_ID" ] && [ ! -e "$KVD_DATA_DIR/identity" ]; then
    echo "waiting for the backup $BACKUP"
    trap 'exit 143' TERM
    until [ -e "$BACKUP" ]; do sleep 1; done
    export KVD_RESTORE_FROM="$BACKUP"
fi
