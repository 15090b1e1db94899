package io.quorate.core.store.offender;

import io.quorate.core.command.Command;

public record SeesCommands(Command seen) {}
