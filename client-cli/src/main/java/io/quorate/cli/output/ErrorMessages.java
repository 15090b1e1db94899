package io.quorate.cli.output;

import io.quorate.client.KvException;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;

import java.util.Set;

/** Describes a failure in one line: what went wrong, why, the command's outcome, and what to do. */
public final class ErrorMessages {

    /** For one failure reason: its text, and the exit code to use if the command had no effect. */
    private record Summary(int exitCode, String description) {}

    private ErrorMessages() {}

    public static boolean isDenial(KvException why) {
        return why.reason() == Reason.UNAUTHENTICATED || why.reason() == Reason.PERMISSION_DENIED;
    }

    public static int exitCode(KvException why) {
        return switch (why.outcome()) {
            case DONE -> ExitCode.DONE;
            case UNKNOWN -> ExitCode.OUTCOME_UNKNOWN;
            case NOT_DONE -> summary(why.reason()).exitCode();
        };
    }

    /**
     * The error message as text.
     *
     * @param verb the subcommand
     * @param options the names of the subcommand's options, so that the advice suggests only
     *     options that the subcommand has
     */
    public static String message(String verb, Set<String> options, KvException why) {
        return "kvctl " + verb + ": " + cause(why) + "; " + outcome(verb, options, why) + ".";
    }

    /** Describes what went wrong and why, but not whether the command took effect. */
    public static String cause(KvException why) {
        String facts = why.facts().isEmpty() ? "" : " (" + why.facts() + ")";
        return SpecialErrorMessage.of(why)
                        .map(SpecialErrorMessage::description)
                        .orElse(summary(why.reason()).description())
                + facts;
    }

    /** The JSON error for a partly completed command. {@code done} describes the completed part. */
    public static String partlyJson(String verb, KvException why, String done) {
        return json(verb, reasonName(why.reason()), Outcome.UNKNOWN, done, why.leader());
    }

    public static String json(String verb, KvException why) {
        return json(verb, reasonName(why.reason()), why.outcome(), why.facts(), why.leader());
    }

    /**
     * The error reason's name in JSON output. For compatibility with existing scripts, the reason
     * OTHER is printed as PROTOCOL_BROKEN.
     */
    public static String reasonName(Reason reason) {
        return reason == Reason.OTHER ? Reason.PROTOCOL_BROKEN.name() : reason.name();
    }

    /**
     * The JSON error for a failure that does not come from the server, such as a usage error. The
     * outcome is always NOT_DONE.
     */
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

    private static Summary summary(Reason reason) {
        return switch (reason) {
            case NOT_LEADER -> unavailable("the leader could not be found");
            case NO_LEADER -> unavailable("the cluster has no leader at the moment");
            case OVERLOADED -> refused("the cluster is overloaded");
            case INVALID -> refused("the request is not valid");
            case UNSUPPORTED -> refused("the member does not support this request");
            case KEYSPACE_NOT_FOUND -> refused("the keyspace does not exist");
            case OUTCOME_UNKNOWN ->
                    unavailable("the leader lost its leadership, or the time ran out");
            case NO_SPACE -> refused("a member's disk is full");
            case SHUTTING_DOWN -> unavailable("the member is shutting down");
            case NOT_CONFIRMED -> unavailable("no member could confirm that its answer is current");
            case CHANGE_IN_PROGRESS ->
                    refused("an earlier change of the members or of the leader is still under way");
            case WOULD_LOSE_QUORUM -> refused("too few of the remaining voters would be up");
            case WOULD_LOSE_SOUND_MAJORITY ->
                    refused("too few of the remaining voters would have undamaged data");
            case UNFIT_CHANGE -> refused("the change does not fit the present members");
            case NOT_HANDED_OVER -> refused("the leader could not hand over in time");
            case FUTURE_REVISION -> refused("the revision does not exist yet");
            case BEHIND -> unavailable("no member that answers has caught up with the session");
            case FOREIGN_TOKEN -> refused("the session belongs to another cluster");
            case OTHER_EPOCH ->
                    refused("the cluster was restored from a backup, and the session is older");
            case FUTURE_FLOOR -> refused("the session is ahead of the cluster's data");
            case TOO_LARGE -> refused("the request is too large for one change");
            case CLIENT_UNKNOWN -> refused("the cluster no longer knows this client");
            case SEQUENCE_SKIPPED -> refused("an earlier write of this client is missing");
            case ANSWER_NOT_KEPT ->
                    refused("the write was done before, and its answer was not kept");
            case COMPACTED -> refused("that part of the history was compacted away");
            case LEASE_NOT_FOUND -> refused("there is no such lease");
            case LEASE_EXISTS -> refused("the lease exists already");
            case FENCE_STALE -> refused("the lock of the fence is no longer held");
            case STATE_UNSOUND -> unavailable("the member's data is damaged and is being replaced");
            case STATES_DIVIDED -> refused("the members' data differs, and no majority agrees");
            case KEYSPACE_EXISTS -> refused("the keyspace exists already");
            case KEYSPACE_FULL -> refused("the keyspace is full");
            case KEYSPACE_LOADING -> refused("the keyspace is loading");
            case KEYSPACE_LOST -> unavailable("the data is lost");
            case WRONG_CLUSTER -> unavailable("that address belongs to another cluster");
            case TOO_FEW_REPLICAS -> unavailable("too few replicas answered");
            case SIBLINGS_FULL -> refused("the key has as many values as it may");
            case CONFLICT -> new Summary(ExitCode.CONFLICT, "writes are in conflict");
            case OVERFLOW -> refused("the counter would overflow");
            case KEY_LOCKED -> refused("a key is locked");
            case TXN_ABORTED -> refused("the transaction was aborted");
            case UNAUTHENTICATED -> refused("the cluster wants a valid credential");
            case PERMISSION_DENIED -> refused("the user lacks a right");
            case USERS_OFF -> refused("users are off");
            case ACCOUNT_NOT_FOUND -> refused("the user, role, key or grant does not exist");
            case ACCOUNT_EXISTS -> refused("that exists already");
            case UNREACHABLE -> unavailable("no member could be reached");
            case CONNECTION_LOST -> unavailable("the connection broke");
            case DEADLINE_PASSED -> unavailable("no answer came in time");
            case CANCELLED -> unavailable("interrupted");
            case INCOMPATIBLE_LIBRARY -> refused("a library does not fit this kvctl");
            case PROTOCOL_BROKEN ->
                    refused("the member sent an answer that this kvctl cannot read");
            case OTHER ->
                    refused("the member refused it for a reason that this kvctl does not know");
        };
    }

    private static Summary refused(String description) {
        return new Summary(ExitCode.NOT_FOUND_OR_REFUSED, description);
    }

    private static Summary unavailable(String description) {
        return new Summary(ExitCode.UNREACHABLE, description);
    }

    /** The part of an error message that says whether the command took effect, and what to do. */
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
     * Tells the user what to check when it is unknown whether a command took effect. After a write
     * to a key, the advice does not suggest reading the key, because the write can still take
     * effect after that read.
     */
    private static String adviceAfterUnknown(String verb) {
        String again = " before you try again";
        String noun = verb.split(" ", 2)[0];
        return switch (noun) {
            case "member", "transfer-leader" -> "See 'kvctl member list'" + again;
            case "group", "lease", "keyspace", "user", "role" ->
                    "See 'kvctl " + noun + " list'" + again;
            case "auth" -> "See 'kvctl auth status'" + again;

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
                            + " member', or in a placed group with 'kvctl group move'";
            case NO_SPACE ->
                    "Free space on the members' disks, or add a member and move placed groups to"
                            + " it; reads still work";
            case UNSUPPORTED, PROTOCOL_BROKEN, OTHER ->
                    "Compare the versions that 'kvctl version' and 'kvctl status' show";
            case KEYSPACE_NOT_FOUND -> "Check --keyspace; see 'kvctl keyspace list'";
            case INCOMPATIBLE_LIBRARY -> "Unpack the distribution again, into an empty directory";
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
            case KEYSPACE_LOST -> "See 'kvctl keyspace recover --help'";
            case KEYSPACE_LOADING -> "Finish its restore or import, or delete the keyspace";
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
