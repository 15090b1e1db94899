package io.quorate.cli.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The addresses in {@code --endpoints} that do not answer, and that cannot be matched to a known
 * member. Such an address might belong to a recently added member that the surviving members never
 * heard of. That member's disk might have writes that the survivors lack.
 *
 * @param candidates the ids of the known but absent nodes, which might own these addresses
 */
record SilentEndpoints(List<String> addresses, List<String> candidates) {

    static SilentEndpoints of(ClusterView cluster) {
        Facts facts = cluster.facts;
        List<String> silent = new ArrayList<>(facts.endpoints());
        silent.retainAll(
                facts.failures().stream()
                        .filter(failure -> failure.kind() == Facts.Failure.Kind.SILENT)
                        .map(Facts.Failure::address)
                        .toList());
        var absent = new TreeSet<>(Node.ids(cluster.nodes()));
        absent.addAll(facts.gone());
        facts.inspected().forEach(report -> absent.add(PartialFacts.idOf(report)));
        facts.answers().stream()
                .filter(answer -> answer.address().isPresent())
                .map(Facts.Answer::id)
                .forEach(absent::remove);
        // Drop the endpoints that match a known node's address, because those are not unknown
        // members. Skip this matching if --endpoints contains none of the members' advertised
        // addresses. In that case the operator might be using aliases, which cannot be matched.
        if (!cluster.where(node -> facts.endpoints().contains(node.listing().getClientAddress()))
                .isEmpty()) {
            for (Node node : cluster.where(eachNode -> !eachNode.address().isEmpty())) {
                silent.removeIf(node.address()::equals);
                absent.remove(node.id());
            }
        }
        return new SilentEndpoints(silent, List.copyOf(absent));
    }

    /**
     * Adds a precaution to the doctor's advice, because an unresponsive endpoint could be an
     * unknown member with newer data.
     *
     * <p>If the endpoints outnumber the known nodes that are absent, the advice gets a new first
     * step: start all nodes. Otherwise the doctor assumes that each endpoint is one of the absent
     * nodes, and adds a warning about this assumption to every step that loses data.
     */
    List<Step> guard(List<Step> steps) {
        if (addresses.isEmpty()) return steps;
        if (addresses.size() > candidates.size())
            return Stream.concat(Stream.of(startAll()), steps.stream()).toList();
        String caution =
                (" The doctor assumes that each silent endpoint (%s) is one of %s."
                                + " If one is another node, start it first.")
                        .formatted(String.join(", ", addresses), String.join(", ", candidates));
        return steps.stream()
                .map(step ->
                        step.losses().isEmpty() ? step : step.withSummary(step.summary() + caution))
                .toList();
    }

    private Step startAll() {
        return Step.of(
                Step.Kind.START_MEMBERS,
                "The missing members do not explain all silent endpoints ("
                        + String.join(", ", addresses)
                        + "). One may be a member that was added last, with the newest data."
                        + " Start all nodes that still have their disks. Leave any other address"
                        + " out of --endpoints."
                        + AbsentMembers.IF_NO_START,
                List.of(new Action.Start(Action.Start.ALL, List.of())));
    }
}
