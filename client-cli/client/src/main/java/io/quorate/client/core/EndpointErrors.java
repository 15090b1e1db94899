package io.quorate.client.core;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** The last error of each endpoint that a call or watch has tried, for its failure message. */
final class EndpointErrors {

    /** Why a leader refuses a call that is then tried at other members. */
    private static final Set<Reason> OF_LEADER =
            EnumSet.of(Reason.NO_SPACE, Reason.STATES_DIVIDED, Reason.CHANGE_IN_PROGRESS);

    /** How such a call fails at the other members. */
    private static final Set<Reason> OF_OTHERS =
            EnumSet.of(Reason.NOT_LEADER, Reason.NO_LEADER, Reason.UNREACHABLE);

    private Map<String, String> last = Map.of();
    private Map<String, String> refusals = Map.of();
    private String ofSignIn = "";

    /** The last refusal by a leader, until that endpoint fails in another way. */
    private Optional<LeaderRefusal> ofLeader = Optional.empty();

    private record LeaderRefusal(Endpoint endpoint, Reason reason) {}

    /**
     * Records that a member rejected the call, and returns the reason to report. A leader that
     * takes no writes has given the cause. The other members, which the call tries next, can only
     * say that they do not lead.
     */
    Reason refused(Endpoint endpoint, Reason reason, String message) {
        if (refusals.isEmpty()) refusals = new LinkedHashMap<>();
        refusals.put(endpoint.address(), message);
        note(endpoint, message);
        if (OF_LEADER.contains(reason)) ofLeader = Optional.of(new LeaderRefusal(endpoint, reason));
        return OF_OTHERS.contains(reason)
                ? ofLeader.map(LeaderRefusal::reason).orElse(reason)
                : reason;
    }

    boolean hasRefused(Endpoint endpoint) {
        return refusals.containsKey(endpoint.address());
    }

    /** Records that a member did not respond, keeping any earlier rejection from it. */
    void silent(Endpoint endpoint, String what) {
        String said = refusals.getOrDefault(endpoint.address(), "");
        note(endpoint, said.isEmpty() ? what : said + ", then " + what);
    }

    /** Records why sign-in failed. Error messages show it until the next endpoint error. */
    void notSignedIn(String problems) {
        ofSignIn = problems;
    }

    /** Records an endpoint's latest error. */
    void note(Endpoint endpoint, String problem) {
        ofSignIn = "";
        ofLeader = ofLeader.filter(earlier -> !earlier.endpoint().equals(endpoint));
        if (last.isEmpty()) last = new LinkedHashMap<>();
        last.put(endpoint.address(), problem);
    }

    void clear() {
        last = Map.of();
        refusals = Map.of();
        ofLeader = Optional.empty();
        ofSignIn = "";
    }

    /** The last problem of each endpoint. */
    @Override
    public String toString() {
        if (!ofSignIn.isEmpty()) return ofSignIn;
        var facts = new StringJoiner("; ");
        last.forEach((address, problem) -> facts.add(address + ": " + problem));
        return facts.toString();
    }
}
