package io.quorate.cli.output;

import io.quorate.client.KvException;
import io.quorate.client.core.Reason;
import io.quorate.wire.HandshakeErrors;

import java.util.List;
import java.util.Optional;

/**
 * Replaces kvctl's usual message for an error {@code reason} in a case where the usual message
 * would mislead. The replacement applies if the server's error text contains {@code marker}.
 */
record SpecialErrorMessage(Reason reason, String marker, String description, String advice) {

    private static final List<SpecialErrorMessage> ALL =
            List.of(
                    new SpecialErrorMessage(
                            Reason.UNREACHABLE,
                            HandshakeErrors.PREFIX,
                            "no member could be reached",
                            "Check --tls-dir, and the members' settings of TLS"),
                    new SpecialErrorMessage(
                            Reason.UNSUPPORTED,
                            "quorum keyspace",
                            "the member does not support this request",
                            "See docs/users/quorum.md"),
                    new SpecialErrorMessage(
                            Reason.UNSUPPORTED,
                            "this keyspace holds",
                            "the keyspace is of another type",
                            "Check --keyspace"),
                    new SpecialErrorMessage(
                            Reason.UNSUPPORTED,
                            "the lock of the fence",
                            "the fence is from another group",
                            "Give the lock and the write the same --keyspace"),
                    new SpecialErrorMessage(
                            Reason.UNSUPPORTED,
                            "partition",
                            "the keyspace is partitioned",
                            "See docs/users/partitions.md"),
                    new SpecialErrorMessage(
                            Reason.OUTCOME_UNKNOWN,
                            "across partitions",
                            "a partition has failed",
                            "Repeat it"),
                    new SpecialErrorMessage(
                            Reason.KEYSPACE_EXISTS,
                            "is being deleted",
                            "the name is not free yet",
                            "Try again then"),
                    new SpecialErrorMessage(
                            Reason.WOULD_LOSE_QUORUM,
                            "the keyspace ",
                            "the change would stop a keyspace",
                            "See all with --dry-run, or overrule them with --force"),
                    new SpecialErrorMessage(
                            Reason.KEYSPACE_FULL,
                            "as many as it may",
                            "there is no room for another keyspace of this kind",
                            "Delete one first; see 'kvctl keyspace list'"),
                    new SpecialErrorMessage(
                            Reason.KEYSPACE_FULL,
                            "outside group 1: raise",
                            "there is no room for another keyspace of this kind",
                            "Raise that limit, or delete a keyspace first"),
                    new SpecialErrorMessage(
                            Reason.KEYSPACE_FULL,
                            "of history",
                            "the keyspace's history is full",
                            "Run 'kvctl compact', or raise --max-history-bytes"
                                    + " with 'kvctl keyspace alter'"),
                    new SpecialErrorMessage(
                            Reason.NO_LEADER,
                            "no leader of group",
                            "the keyspace's group has no leader at the moment",
                            "See 'kvctl group list'"),
                    new SpecialErrorMessage(
                            Reason.NO_LEADER,
                            "has lost its data directory",
                            "the member has lost its disk",
                            "Ask another member, and see 'kvctl member replace --help'"),
                    new SpecialErrorMessage(
                            Reason.NO_LEADER,
                            "begins no empty cluster",
                            "the node is new, and one in its --initial-cluster has other data",
                            "Ask the node with the data, and see the new node's log"),
                    new SpecialErrorMessage(
                            Reason.NO_LEADER,
                            "was removed from the cluster",
                            "the node is no longer a member",
                            "Give --endpoints the address of a member"),
                    new SpecialErrorMessage(
                            Reason.NO_LEADER,
                            "is fenced, because",
                            "the member's site no longer serves",
                            "Give --endpoints the addresses of the promoted site"),
                    new SpecialErrorMessage(
                            Reason.NO_LEADER,
                            "is frozen until",
                            "the member waits for a promotion",
                            "Repeat 'kvctl standby promote', or 'kvctl placement recover'"),
                    new SpecialErrorMessage(
                            Reason.NO_LEADER,
                            "within the standby timeout",
                            "the member has lost touch with a site",
                            "See 'kvctl standby status'"),
                    new SpecialErrorMessage(
                            Reason.BEHIND,
                            "has no data yet",
                            "the member has no data yet",
                            "Try again when it has reached a majority, or ask another member"),
                    new SpecialErrorMessage(
                            Reason.OVERLOADED, "stood still", "the member was paused", "Try again"),
                    new SpecialErrorMessage(
                            Reason.STATE_UNSOUND,
                            "for a snapshot",
                            "the member could not take a snapshot",
                            "See its log, or ask another member"));

    static Optional<SpecialErrorMessage> of(KvException why) {
        return ALL.stream()
                .filter(one -> one.reason == why.reason() && why.facts().contains(one.marker))
                .findFirst();
    }
}
