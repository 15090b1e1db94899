package io.quorate.core.command;

/** An operation in a transaction: a change or a read. */
public sealed interface Operation permits Command.Change, Query {}
