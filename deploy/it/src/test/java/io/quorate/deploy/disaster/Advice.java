package io.quorate.deploy.disaster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The JSON of {@code kvctl doctor}, as a program that knows only its documentation reads it. */
record Advice(JsonNode json) {

    /** One way on. */
    record Step(JsonNode json) {

        String kind() {
            return json.required("kind").asString();
        }

        /** The extent of each loss, by keyspace. */
        Map<String, String> losses() {
            Map<String, String> losses = new TreeMap<>();
            for (JsonNode loss : json.required("losses"))
                losses.merge(
                        loss.required("keyspace").asString(),
                        loss.required("extent").asString(),
                        (one, other) -> one.equals("all") ? one : other);
            return losses;
        }

        List<String> torn() {
            return words(json.path("torn"));
        }

        List<JsonNode> actions() {
            return json.required("actions").valueStream().toList();
        }

        boolean has(String action) {
            return actions().stream().anyMatch(its -> its.path("action").asString().equals(action));
        }
    }

    static JsonNode parse(String text) {
        return JsonMapper.shared().readTree(text);
    }

    static List<String> words(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    boolean isHealthy() {
        return json.required("healthy").asBoolean();
    }

    boolean finds(String kind) {
        return json.path("findings")
                .valueStream()
                .anyMatch(it -> it.path("kind").asString().equals(kind));
    }

    List<String> membersIn(String state) {
        return json.path("members")
                .valueStream()
                .filter(it -> it.path("state").asString().equals(state))
                .map(it -> it.required("id").asString())
                .toList();
    }

    /** The first step of the worst finding, if that is a fault. */
    Optional<Step> firstStep() {
        JsonNode step = json.path("findings").path(0).path("steps").path(0);
        return isHealthy() || step.isMissingNode() ? Optional.empty() : Optional.of(new Step(step));
    }

    /** The findings, without their steps. */
    @Override
    public String toString() {
        String members =
                json.path("members")
                        .valueStream()
                        .map(it -> it.path("id").asString() + " " + it.path("state").asString())
                        .collect(Collectors.joining(", "));
        return json.path("findings")
                .valueStream()
                .map(it ->
                        "\n  %s %s: %s"
                                .formatted(
                                        it.path("severity").asString(),
                                        it.path("kind").asString(),
                                        it.path("cause").asString()))
                .collect(Collectors.joining("", (isHealthy() ? "healthy; " : "") + members, ""));
    }
}
