package io.quorate.core.paxos.offender;

import io.quorate.core.command.Command;

public record ReadsCommands(Command seen) {}
