package io.quorate.deploy.disaster;

import io.quorate.boot.config.KvdCommandLine;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.inspect.DirectoryInspector;
import io.quorate.deploy.disaster.Violation.Rule;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProgramResult;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An operator who knows no procedure. It knows which machines are gone, where the backups are, and
 * how to start a node. It has spare machines and disk space, and does what the doctor says.
 */
final class Operator {

    /** How a step has ended. */
    sealed interface Outcome {
        record Done() implements Outcome {}

        /** A command could not tell whether it has taken effect. */
        record Unknown() implements Outcome {}

        record Refused(String why) implements Outcome {}
    }

    private static final Outcome DONE = new Outcome.Done();
    private static final int UNKNOWN_OUTCOME = 4;

    /** How long a wait between two actions of a step lasts. */
    private static final Duration MOMENT = Duration.ofSeconds(2);

    private static final String DOCTOR_TIMEOUT = "--timeout=5s";

    private static final Pattern NAMES_A_WAY =
            Pattern.compile("kvctl |--inspect|--sole-survivor|--restore-from");

    private static final Pattern NO_MEMBER =
            Pattern.compile("--gone names (\\w+), which is no member");

    /** The flags that only the first start of a restored node has. */
    private static final Pattern RESTORE_FLAG = Pattern.compile("--(restore-|revision-floor).*");

    /** The flags that each machine has by itself. */
    private static final Pattern OWN_FLAG =
            Pattern.compile("--(id|data-dir|[a-z]+-listen|advertise-[a-z]+)=.*");

    private final Disaster disaster;
    private final Fleet fleet;
    private final Story story;

    /** The reports on the nodes that did not stay up, or did not answer. */
    private final Map<Machine, Path> reports = new LinkedHashMap<>();

    /** For the present step: the doctor's text for each new member, and the spare machine. */
    private final Map<String, Machine> spares = new LinkedHashMap<>();

    /** For the present question: the lost machines of whose addition no survivor has heard. */
    private final Set<String> unknown = new HashSet<>();

    /** The actions that a failed step had marked with "must_finish", and has not carried out. */
    private final Deque<JsonNode> unfinished = new ArrayDeque<>();

    private List<String> calledWiped = List.of();
    private int restores;

    Operator(Disaster disaster, Fleet fleet, Story story) {
        this.disaster = disaster;
        this.fleet = fleet;
        this.story = story;
    }

    int restores() {
        return restores;
    }

    Advice askDoctor() {
        inspectExitedNodes();
        List<String> command = new ArrayList<>(List.of("doctor", "-o", "json", DOCTOR_TIMEOUT));
        command.add("--backups=" + fleet.backups());
        String gone =
                fleet.machines().stream()
                        .filter(machine -> machine.isGone)
                        .map(Machine::id)
                        .filter(id -> !unknown.contains(id))
                        .collect(Collectors.joining(","));
        if (!gone.isEmpty()) command.add("--gone=" + gone);
        if (!unknown.isEmpty()) command.add("--endpoints=" + endpointsOfKnownNodes());
        reports.values().forEach(report -> command.add("--inspected=" + report));
        ProgramResult result = fleet.kvctl(command);
        Matcher noMember = NO_MEMBER.matcher(result.err());
        if (noMember.find() && unknown.add(noMember.group(1))) return askDoctor();
        unknown.clear();
        if (result.exitCode() > 1 || !result.text().contains("\"findings\""))
            throw new Violation(Rule.NO_WAY_OUT, "kvctl %s: %s".formatted(command, result));
        var advice = new Advice(Advice.parse(result.text()));
        calledWiped = advice.membersIn("wiped");
        return advice;
    }

    /** The doctor asks to leave out the address of a lost machine that no survivor knows. */
    private String endpointsOfKnownNodes() {
        List<String> endpoints = new ArrayList<>(fleet.endpoints());
        for (String id : unknown)
            endpoints.remove(fleet.find(id).orElseThrow().node.clientAddress());
        return String.join(",", endpoints);
    }

    private void inspectExitedNodes() {
        reports.keySet().removeIf(it -> it.runs() || !fleet.present().contains(it));
        for (Machine machine : fleet.machines()) {
            if (!machine.takeExit()) continue;
            String output = machine.output();
            String message = output.substring(Math.max(0, output.lastIndexOf("kvd: ")));
            story.add("%s has exited: %s", machine, message);
            if (output.contains("InvariantViolation"))
                throw new Violation(Rule.NODE_CRASHED, machine + ": " + message);
            if (!NAMES_A_WAY.matcher(message).find())
                throw new Violation(Rule.DOWN_WITHOUT_A_WAY, machine + ": " + message);
            if (!machine.isGone) addReport(machine);
        }
    }

    private void addReport(Machine machine) {
        reports.put(machine, fleet.write(machine + ".report", inspect(machine)));
    }

    private static String inspect(Machine machine) {
        List<String> flags = new ArrayList<>(machine.usualFlags());
        flags.add("--inspect");
        try {
            var command = (KvdCommandLine.Action.Inspect) KvdCommandLine.read(flags, Map.of());
            return DirectoryInspector.inspect(command).text();
        } catch (StartupException refused) {
            throw new Violation(Rule.DOWN_WITHOUT_A_WAY, "kvd --inspect: " + refused.getMessage());
        }
    }

    /** Whether a step leaves nothing to do, as when it blames a network that is intact. */
    boolean onlyWaits(Advice.Step step) {
        return step.actions().stream()
                .allMatch(action ->
                        switch (action.required("action").asString()) {
                            case "wait" -> true;
                            case "manual" -> cutOffAmong(action).isEmpty();
                            default -> false;
                        });
    }

    /** Carries out the actions in order, up to the first that fails. */
    Outcome carryOut(Advice.Step step) {
        spares.clear();
        for (JsonNode action : step.actions()) {
            if (!action.required("action").asString().equals("join")) continue;
            String id = action.required("id").asString();
            Machine spare = fleet.find(id).orElseGet(() -> fleet.add(id));
            spares.put(id + "=" + action.required("peer_address").asString(), spare);
        }
        try {
            Deque<JsonNode> actions = new ArrayDeque<>(step.actions());
            boolean mustFinish = false;
            for (; !actions.isEmpty(); actions.remove()) {
                JsonNode action = actions.element();
                story.add(
                        "  %s: %s",
                        action.path("machine").asString(), action.path("command").asString());
                mustFinish |= action.required("action").asString().equals("must_finish");
                Outcome outcome = carryOut(action);
                if (outcome.equals(DONE)) continue;
                if (mustFinish) unfinished.addAll(actions);
                return outcome;
            }
            return DONE;
        } finally {
            spares.values().stream().filter(Machine::isUnused).forEach(fleet::reserve);
        }
    }

    boolean hasUnfinishedStep() {
        return !unfinished.isEmpty();
    }

    /** Goes on from the command that has failed, through the present members. */
    Outcome finishStep() {
        for (; !unfinished.isEmpty(); unfinished.remove()) {
            List<String> argv = Advice.words(unfinished.element().required("argv"));
            List<String> command =
                    argv.stream()
                            .takeWhile(word -> !word.equals("--endpoints"))
                            .map(this::localized)
                            .collect(Collectors.toCollection(ArrayList::new));
            command.add("--timeout=1m");
            story.add("  again: kvctl %s", String.join(" ", command));
            Outcome outcome = outcomeOf(fleet.kvctl(command));
            if (!outcome.equals(DONE)) return outcome;
        }
        return DONE;
    }

    private Outcome carryOut(JsonNode action) {
        List<String> argv = new ArrayList<>();
        for (String word : Advice.words(action.path("argv")))
            argv.add(!argv.isEmpty() && argv.getLast().equals("--name") ? word : localized(word));
        String name = action.required("action").asString();
        return switch (name) {
            case "kvctl" ->
                    outcomeOf(argv.get(1).equals("fetch") ? offline(argv) : fleet.kvctl(argv));
            case "restore" -> restore(argv);
            case "join" -> join(fleet.find(action.required("id").asString()).orElseThrow(), argv);
            case "manual" -> mendNetwork(action);
            case "wait" -> {
                Polling.sleep(MOMENT);
                yield DONE;
            }
            // The clients were paused before the disks were read.
            case "stop_clients", "must_finish" -> DONE;
            default -> {
                String id = action.required("machine").asString();
                if (name.equals("start") && id.equals("all")) yield startAll();
                Optional<Machine> machine =
                        fleet.find(id).filter(it -> !it.isGone || name.equals("stop"));
                yield machine.isPresent()
                        ? carryOut(name, machine.get(), argv)
                        : new Outcome.Refused("the machine %s is not there".formatted(id));
            }
        };
    }

    private Outcome carryOut(String action, Machine machine, List<String> argv) {
        switch (action) {
            case "start" -> start(List.of(machine), argv);
            case "stop" -> {
                machine.stop();
                // The doctor has said that this disk is lost, so the operator knows it from now on.
                machine.isGone |= calledWiped.contains(machine.id());
            }
            case "free_space" -> machine.disk.enlarge();
            case "kvd" -> {
                if (machine.runs()) return new Outcome.Refused(machine + " runs");
                int code = machine.runOnce(argv);
                story.add("    exit code %d: %s", code, machine.output());
                if (code != 0) return new Outcome.Refused(machine.output());
            }
            default -> throw new AssertionError("an action that nobody knows: " + action);
        }
        return DONE;
    }

    /** Puts in the addresses of the spare machines, and keeps new files in the seed's directory. */
    private String localized(String word) {
        if (word.matches("[\\w.-]+\\.(jsonl|qs)"))
            return fleet.directory().resolve(word).toString();
        String result = word;
        for (var spare : spares.entrySet())
            result = result.replace(spare.getKey(), spare.getValue().member());
        return result;
    }

    /** Runs a command that asks no cluster, and so takes no credentials. */
    private static ProgramResult offline(List<String> argv) {
        return InProcessKvctl.withExactly(Map.of(), argv.toArray(String[]::new));
    }

    private Outcome outcomeOf(ProgramResult result) {
        story.add("    exit code %d: %s", result.exitCode(), result.text() + result.err());
        if (result.exitCode() == 0) return DONE;
        return result.exitCode() == UNKNOWN_OUTCOME
                ? new Outcome.Unknown()
                : new Outcome.Refused(result.err());
    }

    private Outcome join(Machine machine, List<String> argv) {
        machine.configure(clusterFlags(argv));
        machine.start(List.of());
        machine.awaitStart();
        return DONE;
    }

    /** Makes one word of each flag and its value, and adds the cluster's engine. */
    private List<String> clusterFlags(List<String> argv) {
        List<String> flags = new ArrayList<>();
        for (String word : argv)
            flags.add(word.startsWith("--") ? word : flags.removeLast() + "=" + word);
        flags.removeIf(OWN_FLAG.asMatchPredicate());
        if (flags.stream().noneMatch(flag -> flag.startsWith("--engine=")))
            flags.add("--engine=" + disaster.engine());
        return flags;
    }

    /** The network is the only thing outside Quorate that a blow breaks. */
    private Outcome mendNetwork(JsonNode action) {
        cutOffAmong(action).forEach(machine -> machine.isCutOff = false);
        fleet.applyCuts();
        return DONE;
    }

    private List<Machine> cutOffAmong(JsonNode manual) {
        List<String> named = Advice.words(manual.path("members"));
        return fleet.machines().stream()
                .filter(it -> it.isCutOff && named.contains(it.id()))
                .toList();
    }

    private Outcome startAll() {
        start(fleet.present(), List.of());
        return DONE;
    }

    /**
     * As the doctor says, a node that runs already and does not answer is stopped and inspected.
     */
    private void start(List<Machine> machines, List<String> flags) {
        List<Machine> mute = machines.stream().filter(Machine::runsWithoutListening).toList();
        machines.forEach(machine -> machine.start(flags));
        machines.forEach(Machine::awaitStart);
        for (Machine machine : mute) {
            story.add("%s runs, and does not answer", machine);
            machine.stop();
            addReport(machine);
        }
    }

    /** Begins a new cluster on spare machines, with as many voters as the first one had. */
    private Outcome restore(List<String> argv) {
        fleet.discardAll();
        unfinished.clear();
        restores++;
        for (int i = 1; i <= disaster.copies(); i++) fleet.add("r" + restores + "n" + i);
        List<String> command = new ArrayList<>(argv);
        command.add(fleet.directory().resolve("restore-" + restores + ".qs").toString());
        command.addAll(List.of("--initial-cluster", Fleet.members(fleet.machines()), "-o", "json"));
        ProgramResult result = offline(command);
        Outcome outcome = outcomeOf(result);
        if (!outcome.equals(DONE)) return outcome;
        for (JsonNode node : Advice.parse(result.text()).required("nodes")) {
            Machine machine = fleet.find(node.required("id").asString()).orElseThrow();
            Map<Boolean, List<String>> flags =
                    clusterFlags(Advice.words(node.required("argv"))).stream()
                            .collect(Collectors.partitioningBy(RESTORE_FLAG.asMatchPredicate()));
            machine.configure(flags.get(false));
            machine.start(flags.get(true));
        }
        fleet.machines().forEach(Machine::awaitStart);
        return DONE;
    }
}
