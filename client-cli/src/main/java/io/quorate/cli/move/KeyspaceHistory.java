package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.cli.move.source.JsonFields;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.client.Header;
import io.quorate.client.KeyspaceState;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Identifies a keyspace's timeline: the period since its last restore, disaster recovery or wipe.
 * Those events can lose keys, so exports and import checkpoints record the timeline, and later
 * check that it is unchanged. Despite its name, this record has nothing to do with the MVCC
 * history.
 *
 * @param epoch a counter that rises at each restore, standby promotion and disaster recovery of the
 *     cluster
 * @param group the number of the replica group that stores the keyspace. It changes when a quorum
 *     keyspace is recreated empty
 * @param id the id of the cluster's timeline, in hex, which changes when the cluster is wiped and
 *     set up again; empty if unknown
 */
record KeyspaceHistory(long epoch, long group, String id) {

    /**
     * The timeout for asking the metadata group (group 1) for this record's {@code id}. The timeout
     * is short because an export must work even while that group is down.
     */
    private static final Duration ID_TIMEOUT = Duration.ofSeconds(2);

    static final String ID = "history_id";

    static final String EPOCH = "epoch";
    static final String GROUP = "group";

    static KeyspaceHistory of(KvClient client, KeyspaceState state) {
        return new KeyspaceHistory(state.header().epoch(), state.keyspace().group(), idOf(client));
    }

    /**
     * Identifies the keyspace's current timeline from the response header of a read. Unlike the
     * overload above, this works without a leader, because any replica can answer a stale read.
     */
    static KeyspaceHistory of(KvClient client, Header read) {
        return new KeyspaceHistory(read.epoch(), read.group(), idOf(client));
    }

    /**
     * The id of the cluster's current timeline. Empty if the request fails, or if the timeline has
     * no id. Timelines have ids only from cluster version 10 on.
     */
    private static String idOf(KvClient client) {
        try {
            var all =
                    client.with(RequestOptions.defaults().withTimeout(ID_TIMEOUT))
                            .lineage()
                            .histories();
            return all.isEmpty() || all.getLast().id() == 0
                    ? ""
                    : HexFormat.of().toHexDigits(all.getLast().id());
        } catch (KvException unknown) {
            return "";
        }
    }

    /**
     * Reads the timeline from an export header or a checkpoint. Returns empty for a file written by
     * a release before 0.5.0, since those releases did not record the full timeline.
     */
    static Optional<KeyspaceHistory> read(JsonFields fields) throws JsonParseException {
        return fields.has(GROUP)
                ? Optional.of(
                        new KeyspaceHistory(
                                fields.count(EPOCH), fields.count(GROUP), fields.text(ID)))
                : Optional.empty();
    }

    /**
     * Throws if the keyspace's id has changed, which means that it was deleted and recreated during
     * the export or import that {@code task} names.
     */
    static void requireId(KeyspaceState now, long keyspaceId, String task) {
        if (now.keyspace().id() != keyspaceId)
            throw new MoveException(
                    Why.KEYSPACE_NOT_FOUND, "the keyspace was deleted during the " + task);
    }

    /**
     * Throws if a restore, disaster recovery or wipe has started a new timeline for the keyspace,
     * because keys may have been lost. {@code task} names the running export or import in the error
     * message.
     */
    void requireContinued(KvClient client, KeyspaceState now, String task) {
        requireContinuedBy(of(client, now), task);
    }

    void requireContinuedBy(KeyspaceHistory now, String task) {
        if (!now.continues(this))
            throw new MoveException(
                    Why.CANNOT_RESUME,
                    "a restore, promotion or recovery during the %s may have lost keys: begin again"
                            .formatted(task));
    }

    /**
     * Whether this timeline is the same as {@code earlier}, which means that no restore, disaster
     * recovery or wipe has happened in between. An unknown timeline id matches any id.
     */
    boolean continues(KeyspaceHistory earlier) {
        return epoch == earlier.epoch
                && group == earlier.group
                && (id.isEmpty() || earlier.id.isEmpty() || id.equals(earlier.id));
    }
}
