package io.quorate.client.core;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/** The last error of each endpoint that a call or watch has tried, for its failure message. */
final class EndpointErrors {

    private Map<String, String> last = Map.of();
    private Map<String, String> refusals = Map.of();
    private String ofSignIn = "";

    /** Records that a member rejected the call. */
    void refused(Endpoint endpoint, String message) {
        if (refusals.isEmpty()) refusals = new LinkedHashMap<>();
        refusals.put(endpoint.address(), message);
        note(endpoint, message);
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
        if (last.isEmpty()) last = new LinkedHashMap<>();
        last.put(endpoint.address(), problem);
    }

    void clear() {
        last = Map.of();
        refusals = Map.of();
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
