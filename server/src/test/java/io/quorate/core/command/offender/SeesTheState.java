package io.quorate.core.command.offender;

import io.quorate.core.state.KeyValueMachine;

public record SeesTheState(KeyValueMachine seen) {}
