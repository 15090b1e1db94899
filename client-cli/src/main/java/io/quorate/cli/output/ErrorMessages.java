package io.quorate.cli.output;

import io.quorate.client.KvException;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;

import java.util.Set;

/**
 * Describes a failure in one line: what went wrong, why, what became of the command, and what to do
 * next.
 */
public final class ErrorMessages {

    private ErrorMessages() {}

    /** Whether the failure is one of authentication or authorization. */
    public static boolean isDenial(KvException why) {
        return why.reason() == Reason.UNAUTHENTICATED || why.reason() == Reason.PERMISSION_DENIED;
    }

    /** The exit code of a failure. */
    public static int exitCode(KvException why) {
        return switch (why.outcome()) {
            case DONE -> ExitCode.DONE;
            case UNKNOWN -> ExitCode.OUTCOME_UNKNOWN;
            case NOT_DONE ->
                    switch (why.reason()) {
                        case INVALID,
                                UNSUPPORTED,
                                KEYSPACE_NOT_FOUND,
                                NO_SPACE,
                                OVERLOADED,
                                CHANGE_IN_PROGRESS,
                                WOULD_LOSE_QUORUM,
                                WOULD_LOSE_SOUND_MAJORITY,
                                UNFIT_CHANGE,
                                NOT_HANDED_OVER,
                                FUTURE_REVISION,
                                FOREIGN_TOKEN,
                                OTHER_EPOCH,
                                FUTURE_FLOOR,
                                TOO_LARGE,
                                CLIENT_UNKNOWN,
                                SEQUENCE_SKIPPED,
                                ANSWER_NOT_KEPT,
                                COMPACTED,
                                LEASE_NOT_FOUND,
                                LEASE_EXISTS,
                                FENCE_STALE,
                                STATES_DIVIDED,
                                KEYSPACE_EXISTS,
                                SIBLINGS_FULL,
                                OVERFLOW,
                                KEY_LOCKED,
                                TXN_ABORTED,
                                KEYSPACE_FULL,
                                UNAUTHENTICATED,
                                PERMISSION_DENIED,
                                USERS_OFF,
                                ACCOUNT_NOT_FOUND,
                                ACCOUNT_EXISTS,
                                PROTOCOL_BROKEN,
                                OTHER ->
                                ExitCode.NOT_FOUND_OR_REFUSED;
                        case CONFLICT -> ExitCode.CONFLICT;
                        case NOT_LEADER,
                                NO_LEADER,
                                TOO_FEW_REPLICAS,
                                OUTCOME_UNKNOWN,
                                SHUTTING_DOWN,
                                NOT_CONFIRMED,
                                BEHIND,
                                STATE_UNSOUND,
                                WRONG_CLUSTER,
                                UNREACHABLE,
                                CONNECTION_LOST,
                                DEADLINE_PASSED,
                                CANCELLED ->
                                ExitCode.UNREACHABLE;
                    };
        };
    }

    /**
     * The error message as text.
     *
     * @param verb the subcommand
     * @param options the names of the subcommand's options. The advice names no others
     */
    public static String message(String verb, Set<String> options, KvException why) {
        return "kvctl " + verb + ": " + cause(why) + "; " + outcome(verb, options, why) + ".";
    }

    /** What went wrong and why, without what became of the command. */
    public static String cause(KvException why) {
        String facts = why.facts().isEmpty() ? "" : " (" + why.facts() + ")";
        return SpecialErrorMessage.of(why)
                        .map(SpecialErrorMessage::description)
                        .orElse(description(why.reason()))
                + facts;
    }

    /** The error message as JSON if a part of the command was done. */
    public static String partlyJson(String verb, KvException why, String done) {
        return json(verb, reasonName(why.reason()), Outcome.UNKNOWN, done, why.leader());
    }

    /** The error message as JSON. */
    public static String json(String verb, KvException why) {
        return json(verb, reasonName(why.reason()), why.outcome(), why.facts(), why.leader());
    }

    /**
     * The reason's name for scripts. A reason that this client does not know is named
     * PROTOCOL_BROKEN, as in earlier releases.
     */
    public static String reasonName(Reason reason) {
        return reason == Reason.OTHER ? Reason.PROTOCOL_BROKEN.name() : reason.name();
    }

    /** The error message as JSON if kvctl asked no member, so that nothing was changed. */
    public static String json(String verb, String reason, String facts) {
        return json(verb, reason, Outcome.NOT_DONE, facts, LeaderHint.NONE);
    }

    public static String json(
            String verb, String reason, Outcome outcome, String facts, LeaderHint leader) {
        return new Json()
                .object()
                .object("error")
                .field("command", verb)
                .field("reason", reason)
                .field("outcome", outcome.name())
                .field("facts", facts)
                .field("leader", leader.node())
                .field("leader_address", leader.address())
                .end()
                .end()
                .toString();
    }

    private static String description(Reason reason) {
        return switch (reason) {
            case NOT_LEADER -> "the leader could not be found";
            case NO_LEADER -> "the cluster has no leader at the moment";
            case OVERLOADED -> "the cluster is overloaded";
            case INVALID -> "the request is not valid";
            case UNSUPPORTED -> "the member does not support this request";
            case KEYSPACE_NOT_FOUND -> "the keyspace does not exist";
            case OUTCOME_UNKNOWN -> "the leader lost its leadership, or the time ran out";
            case NO_SPACE -> "a member's disk is full";
            case SHUTTING_DOWN -> "the member is shutting down";
            case NOT_CONFIRMED -> "no member could confirm that its answer is current";
            case CHANGE_IN_PROGRESS ->
                    "an earlier change of the members or of the leader is still under way";
            case WOULD_LOSE_QUORUM -> "too few of the remaining voters would be up";
            case WOULD_LOSE_SOUND_MAJORITY ->
                    "too few of the remaining voters would have undamaged data";
            case UNFIT_CHANGE -> "the change does not fit the present members";
            case NOT_HANDED_OVER -> "the leader could not hand over in time";
            case FUTURE_REVISION -> "the revision does not exist yet";
            case BEHIND -> "no member that answers has caught up with the session";
            case FOREIGN_TOKEN -> "the session belongs to another cluster";
            case OTHER_EPOCH -> "the cluster was restored from a backup, and the session is older";
            case FUTURE_FLOOR -> "the session is ahead of the cluster's data";
            case TOO_LARGE -> "the request is too large for one change";
            case CLIENT_UNKNOWN -> "the cluster no longer knows this client";
            case SEQUENCE_SKIPPED -> "an earlier write of this client is missing";
            case ANSWER_NOT_KEPT -> "the write was done before, and its answer was not kept";
            case COMPACTED -> "that part of the history was compacted away";
            case LEASE_NOT_FOUND -> "there is no such lease";
            case LEASE_EXISTS -> "the lease exists already";
            case FENCE_STALE -> "the lock of the fence is no longer held";
            case STATE_UNSOUND -> "the member's data is damaged and is being replaced";
            case STATES_DIVIDED -> "the members' data differs, and no majority agrees";
            case KEYSPACE_EXISTS -> "the keyspace exists already";
            case KEYSPACE_FULL -> "the keyspace is full";
            case WRONG_CLUSTER -> "that address belongs to another cluster";
            case TOO_FEW_REPLICAS -> "too few replicas answered";
            case SIBLINGS_FULL -> "the key has as many values as it may";
            case CONFLICT -> "writes are in conflict";
            case OVERFLOW -> "the counter would overflow";
            case KEY_LOCKED -> "a key is locked";
            case TXN_ABORTED -> "the transaction was aborted";
            case UNAUTHENTICATED -> "the cluster wants a valid credential";
            case PERMISSION_DENIED -> "the user lacks a right";
            case USERS_OFF -> "users are off";
            case ACCOUNT_NOT_FOUND -> "the user, role, key or grant does not exist";
            case ACCOUNT_EXISTS -> "that exists already";
            case UNREACHABLE -> "no member could be reached";
            case CONNECTION_LOST -> "the connection broke";
            case DEADLINE_PASSED -> "no answer came in time";
            case CANCELLED -> "interrupted";
            case PROTOCOL_BROKEN -> "the member sent an answer that this kvctl cannot read";
            case OTHER -> "the member refused it for a reason that this kvctl does not know";
        };
    }

    /** What became of the command, and what to do now. */
    private static String outcome(String verb, Set<String> options, KvException why) {
        return switch (why.outcome()) {
            case DONE -> "the " + verb + " took effect all the same";
            case UNKNOWN ->
                    "the outcome of the "
                            + verb
                            + " is unknown: it may have taken effect, or may still do so. "
                            + adviceAfterUnknown(verb);
            case NOT_DONE ->
                    "nothing was changed. "
                            + SpecialErrorMessage.of(why)
                                    .map(SpecialErrorMessage::advice)
                                    .orElse(advice(why.reason(), options));
        };
    }

    /**
     * Advises what to check after an unknown outcome. After a write of a key it does not advise a
     * read, since the write may still take effect after that read.
     */
    private static String adviceAfterUnknown(String verb) {
        String again = " before you try again";
        return switch (verb.split(" ", 2)[0]) {
            case "member", "transfer-leader" -> "See 'kvctl member list'" + again;
            case "group" -> "See 'kvctl group list'" + again;
            case "lease" -> "See 'kvctl lease list'" + again;
            case "keyspace" -> "See 'kvctl keyspace list'" + again;
            case "auth" -> "See 'kvctl auth status'" + again;
            case "user" -> "See 'kvctl user list'" + again;
            case "role" -> "See 'kvctl role list'" + again;
            case "compact" -> "See 'kvctl status -o json'" + again;
            default -> "A read cannot rule that out. Repeat it only if doing it twice does no harm";
        };
    }

    static String advice(Reason reason, Set<String> options) {
        return switch (reason) {
            case UNREACHABLE, CONNECTION_LOST ->
                    "Check that kvd runs there, or name other members with --endpoints";
            case NO_LEADER, NOT_LEADER, NOT_CONFIRMED ->
                    "Check with 'kvctl status' that a majority of the members is up";
            case DEADLINE_PASSED -> "Try again, or allow more time with --timeout";
            case OVERLOADED, SHUTTING_DOWN, OUTCOME_UNKNOWN, STATE_UNSOUND -> "Try again";
            case STATES_DIVIDED ->
                    "See 'kvctl digest'. Make the member with the right data the leader with 'kvctl"
                            + " transfer-leader', then replace or remove the others with 'kvctl"
                            + " member'";
            case NO_SPACE -> "Free space on the members' disks; reads still work";
            case UNSUPPORTED, PROTOCOL_BROKEN, OTHER ->
                    "Compare the versions that 'kvctl version' and 'kvctl status' show";
            case KEYSPACE_NOT_FOUND -> "Check --keyspace; see 'kvctl keyspace list'";
            case INVALID -> "Correct the command";
            case CHANGE_IN_PROGRESS -> "Try again when 'kvctl member list' shows no change";
            case WOULD_LOSE_QUORUM ->
                    "First restart the members that are down, and let them catch up";
            case WOULD_LOSE_SOUND_MAJORITY ->
                    "Try again when 'kvctl digest' shows that all members agree";
            case UNFIT_CHANGE -> "See 'kvctl member list'";
            case NOT_HANDED_OVER -> "See in 'kvctl member list' which member leads, and try again";
            case FUTURE_REVISION -> "Use an earlier revision";
            case BEHIND -> "Try again, or name more members with --endpoints";
            case FOREIGN_TOKEN -> "Check --endpoints, or begin a new session: choose another file";
            case OTHER_EPOCH, FUTURE_FLOOR -> "Begin a new session: choose another file";
            case TOO_LARGE -> "Split it into smaller parts";
            case OVERFLOW -> "Add less, or delete the counter";
            case LEASE_NOT_FOUND -> "See 'kvctl lease list'";
            case LEASE_EXISTS -> "Choose another --id, or leave it out";
            case FENCE_STALE -> "Take the lock again";
            case KEYSPACE_EXISTS -> "See 'kvctl keyspace list'";
            case KEYSPACE_FULL -> "Delete keys, or raise the limits with 'kvctl keyspace alter'";
            case CLIENT_UNKNOWN, SEQUENCE_SKIPPED, ANSWER_NOT_KEPT ->
                    "Read the key before you try again";
            case COMPACTED ->
                    "Use a later revision; 'kvctl watch --coalesce' begins with the current keys";
            case WRONG_CLUSTER ->
                    "Check --endpoints, and the addresses that the members announce (kvd"
                            + " --advertise-client). A restored cluster is another one too:"
                            + " begin again";

            case TOO_FEW_REPLICAS ->
                    options.contains("--r") || options.contains("--w")
                            ? "See 'kvctl member list', or ask for fewer with --r or --w"
                            : "See 'kvctl member list'";
            case KEY_LOCKED -> "See 'kvctl transactions list', and try again";
            case TXN_ABORTED -> "See 'kvctl group list', and try again";
            case SIBLINGS_FULL, CONFLICT ->
                    "Merge the values with 'kvctl resolve --keyspace NAME KEY VALUE'";
            case UNAUTHENTICATED ->
                    "Check --user and the password, --key-file, or the certificate in --tls-dir";
            case PERMISSION_DENIED ->
                    "See your roles with 'kvctl auth status';"
                            + " root grants rights with 'kvctl role grant'";
            case USERS_OFF -> "Turn them on with 'kvctl auth enable'";
            case ACCOUNT_NOT_FOUND, ACCOUNT_EXISTS -> "See 'kvctl user list' and 'kvctl role list'";
            case CANCELLED -> "Run the command again if you still want it";
        };
    }
}
