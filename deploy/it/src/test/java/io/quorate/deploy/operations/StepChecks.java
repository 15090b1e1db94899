package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.GroupStatus;
import io.quorate.client.KvClient;
import io.quorate.client.ListQuery;
import io.quorate.client.ListResult;
import io.quorate.client.Placement;
import io.quorate.client.RangeQuery;
import io.quorate.client.Ring;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.LoadThrottle;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.operations.Alerts.Alert;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What must hold after each step, and while a fault lasts. At most one member is faulty. A report
 * may take its time to become true, but has to. For one thread.
 */
final class StepChecks implements AutoCloseable {

    private static final String NO_SPARE = "NoSpareMember";

    private final BalancedCluster cluster;
    private final ClientLoad load;
    private final PageReader http;
    private final Alerts alerts;

    StepChecks(BalancedCluster cluster, ClientLoad load) {
        this.cluster = cluster;
        this.load = load;
        http = new PageReader(cluster.users.guestKey());
        alerts = new Alerts();
    }

    void all() {
        load.awaitService();
        load.audit();
        cluster.users.check();
        if (OperatedMember.isThisBuild())
            Eventually.holds(() -> PlainClient.check(cluster.network.address()));
        LoadThrottle.during(() -> {
            Eventually.holds(this::placement);
            Eventually.holds(this::readyz);
            Eventually.holds(this::health);
            Eventually.holds(this::alerts);
            if (OperatedMember.isThisBuild()) Eventually.holds(this::doctor);
        });
        if (OperatedMember.isThisBuild()) load.paused(() -> Eventually.holds(this::folders));
        load.paused(() -> cluster.network.withFirewallOpen(this::fromInside));
    }

    /** A listing has the folders of exactly the keys that a range has. Each caller has one. */
    private void folders() {
        Bytes prefix = Bytes.utf8(ClientLoad.KEYS);
        for (KeyspaceKind kind : KeyspaceKind.operated()) {
            if (kind.isDataType()) continue;
            KvClient keyspace = cluster.client.keyspace(kind.keyspace());
            List<ListResult.Entry> expected =
                    keyspace.range(RangeQuery.prefix(prefix)).kvs().stream()
                            .map(kv -> kv.key().text().orElseThrow().replaceFirst("[^/]*$", ""))
                            .distinct()
                            .map(folder -> new ListResult.Entry(Bytes.utf8(folder), true))
                            .toList();
            assertFalse(expected.isEmpty(), kind::keyspace);
            assertEquals(expected, keyspace.list(ListQuery.of(prefix)).entries(), kind::keyspace);
        }
    }

    private void fromInside() {
        faultyMember().ifPresent(member -> Eventually.holds(() -> causeInHealth(member)));
        Eventually.holds(this::console);
        if (OperatedMember.isThisBuild()) Eventually.holds(this::consoleStatistics);
    }

    private Optional<OperatedMember> faultyMember() {
        return cluster.members().stream()
                .filter(it -> it.condition != MemberCondition.SOUND)
                .findAny();
    }

    /**
     * Each ring and placed group has all its replicas, and all members vote in the other groups.
     */
    private void placement() {
        List<String> ids = cluster.ids().stream().sorted().toList();
        for (KeyspaceKind kind : KeyspaceKind.operated()) {
            if (kind.isRing()) {
                Ring ring = cluster.ring(kind);
                boolean isSettled =
                        ring.target().isEmpty()
                                && ring.joining().isEmpty()
                                && ring.leaving().isEmpty();
                boolean isWhole =
                        ring.replicas().size() == ConsistencyModel.COPIES
                                && ids.containsAll(ring.replicas());
                assertTrue(isSettled && isWhole, () -> "the members are " + ids + ": " + ring);
            } else if (kind.isPlaced()) {
                for (Placement.Group group : cluster.placedGroups(kind))
                    assertTrue(
                            group.move().isEmpty()
                                    && group.learners().isEmpty()
                                    && group.replicas().size() == group.copies()
                                    && ids.containsAll(group.replicas()),
                            () -> "the members are " + ids + ": " + group);
            } else {
                GroupStatus group = cluster.group(kind);
                assertEquals(ids, group.voters().stream().sorted().toList(), group::toString);
                if (kind.writeQuorum > 0)
                    assertEquals(kind.writeQuorum, writeQuorum(group), "the write quorum");
            }
        }
    }

    private int writeQuorum(GroupStatus group) {
        int set =
                cluster.client
                        .inGroup(group.number())
                        .atMember(healthyMember().id)
                        .statusAsync(cluster.network.address())
                        .join()
                        .writeQuorum();
        return set > 0 ? set : group.voters().size() / 2 + 1;
    }

    private OperatedMember healthyMember() {
        return cluster.members().stream()
                .filter(it -> it.condition == MemberCondition.SOUND)
                .findFirst()
                .orElseThrow();
    }

    private void readyz() {
        for (OperatedMember member : cluster.members()) {
            String response = http.get(member, "/readyz").toString();
            // While users are on, a probe gives no reason. A member on an empty disk cannot know
            // that.
            String expected =
                    cluster.users.guestKey().isPresent()
                                    && member.condition != MemberCondition.REFUSED
                            ? member.condition.readyz.replaceFirst("503 .*", "503 no")
                            : member.condition.readyz;
            assertTrue(
                    response.matches(expected),
                    () -> "%s is %s. /readyz: %s".formatted(member.id, member.condition, response));
        }
    }

    /** It blames the faulty member, and no other. Returns its problems. */
    private List<String> health() {
        ProgramResult ended = cluster.kvctl("health --all -o json");
        assertEquals(
                faultyMember().isPresent() ? 1 : 0, ended.exitCode(), () -> "health: " + ended);
        JsonNode health = BalancedCluster.json(ended.text());
        String verdict = faultyMember().isPresent() ? "degraded" : "healthy";
        assertEquals(verdict, health.get("health").asString(), ended::text);
        List<String> problems = BalancedCluster.texts(health.get("problems"));
        for (String problem : problems) {
            assertTrue(
                    problem.matches(".*\\b" + faultyMember().orElseThrow().id + "\\b.*"),
                    ended::text);
        }
        return problems;
    }

    /** The doctor finds a fault only while a member is faulty, and then names that member. */
    private void doctor() {
        ProgramResult ended = cluster.kvctl("doctor -o json");
        assertEquals(
                faultyMember().isPresent() ? 1 : 0, ended.exitCode(), () -> "doctor: " + ended);
        JsonNode worst = BalancedCluster.json(ended.text()).path("findings").path(0);
        faultyMember()
                .ifPresent(member ->
                        assertEquals(
                                List.of(member.id),
                                BalancedCluster.texts(worst.get("members")),
                                ended::text));
    }

    /** No member forwards to one that it refuses, so the cause needs the member's own address. */
    private void causeInHealth(OperatedMember member) {
        List<String> problems = health();
        assertTrue(
                problems.contains(member.id + " " + member.condition.health),
                () -> "%s is %s. health: %s".formatted(member.id, member.condition, problems));
    }

    /** Waits until this is the one alert that fires. */
    void onlyAlert(String name, OperatedMember member) {
        Eventually.holds(() -> assertEquals(List.of(new Alert(name, member.id)), firingAlerts()));
    }

    private List<Alert> firingAlerts() {
        Map<String, Optional<String>> scrapes = new TreeMap<>();
        for (OperatedMember each : cluster.members())
            scrapes.put(
                    each.id,
                    Optional.of(http.get(each, "/metrics"))
                            .filter(page -> page.status() == 200)
                            .map(PageReader.Page::body));
        return alerts.firing(cluster.directory, scrapes);
    }

    private void alerts() {
        List<Alert> firing = firingAlerts();
        if (faultyMember().isEmpty()) {
            assertEquals(List.of(), firing, "alerts of a sound cluster");
            return;
        }
        OperatedMember member = faultyMember().orElseThrow();
        MemberCondition condition = member.condition;
        String facts = "%s is %s. Alerts: %s".formatted(member.id, condition, firing);
        assertTrue(firing.contains(new Alert(condition.alert, member.id)), facts);
        int members = cluster.members().size();
        boolean hasNoSpare = members - 1 == members / 2 + 1;
        assertEquals(hasNoSpare, firing.contains(new Alert(NO_SPARE, "")), facts);
        for (Alert alert : firing) {
            assertTrue(
                    List.of(condition.alert, NO_SPARE).contains(alert.name())
                            || condition.trueAlerts.contains(alert.name())
                            || MemberCondition.ALERTS_OF_ALL.contains(alert.name()),
                    alert + " is false. " + facts);
        }
    }

    /** The data from which the console of a healthy member draws its page. */
    private void console() {
        OperatedMember asked = healthyMember();
        String event = http.firstLine(asked, "/console/events").toString();
        assertTrue(event.startsWith("200 data: "), "the console of " + asked.id + ": " + event);
        JsonNode data = BalancedCluster.json(event.substring(event.indexOf('{')));

        List<JsonNode> rows = data.get("members").valueStream().toList();
        assertEquals(
                cluster.ids().stream().sorted().toList(),
                rows.stream().map(row -> row.get("id").asString()).sorted().toList(),
                "the members in the console");
        for (JsonNode row : rows) {
            MemberCondition condition = cluster.member(row.get("id").asString()).condition;
            assertTrue(
                    Pattern.compile(condition.console).matcher(row.toString()).find(),
                    () -> "a member is " + condition + ". The console: " + row);
        }
        assertEquals(0, data.at("/groups/leaderless").asInt(), "groups without a leader");
        assertEquals(
                KeyspaceKind.operatedRings().stream().map(KeyspaceKind::keyspace).sorted().toList(),
                data.get("rings").findValuesAsString("keyspace").stream().sorted().toList(),
                "the rings in the console");
        for (JsonNode ring : data.get("rings")) {
            List<String> replicas = ring.get("replicas").findValuesAsString("id");
            assertTrue(
                    replicas.size() == ConsistencyModel.COPIES
                            && cluster.ids().containsAll(replicas),
                    () -> "a ring in the console: " + ring);
        }
    }

    /** The console's statistics show a problem on the member that has it, and on no other. */
    private void consoleStatistics() {
        OperatedMember asked = healthyMember();
        PageReader.Page page = http.get(asked, "/console/stats");
        assertEquals(200, page.status(), () -> "the console of " + asked.id + ": " + page);
        JsonNode reports = BalancedCluster.json(page.body()).get("reports");
        assertEquals(
                cluster.ids().stream().sorted().toList(),
                reports.findValuesAsString("id").stream().sorted().toList(),
                "the members in the console's statistics");
        for (JsonNode report : reports) {
            MemberCondition condition = cluster.member(report.get("id").asString()).condition;
            JsonNode problems = report.path("problems");
            boolean isTrue =
                    switch (condition) {
                        case SOUND -> !report.path("replicas").isEmpty() && problems.isEmpty();
                        case FULL, HUNG -> problems.toString().contains(condition.console);
                        case DOWN, REFUSED -> !report.has("replicas");
                    };
            assertTrue(isTrue, () -> "a member is " + condition + ". Its statistics: " + report);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
