package io.quorate.simulation.model;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The outcomes of commands that do not change keys. A command may be in the log several times, and
 * its caller gets one of these outcomes.
 */
public final class CommandOutcomes {

    private final Map<Command, Set<Outcome>> outcomes = new LinkedHashMap<>();
    private Outcome last = new Outcome.Nothing();

    public void addOutcome(Command command, Outcome outcome) {
        outcomes.computeIfAbsent(command, none -> new LinkedHashSet<>()).add(outcome);
        last = outcome;
    }

    Outcome last() {
        return last;
    }

    /** A node says what a command came to. */
    public void requireMatchesModel(Command command, Outcome outcome) {
        Set<Outcome> its = outcomes.getOrDefault(command, Set.of());
        InvariantViolation.require(
                its.contains(outcome),
                "%s is answered with %s, and came to %s",
                command,
                outcome,
                its);
    }
}
