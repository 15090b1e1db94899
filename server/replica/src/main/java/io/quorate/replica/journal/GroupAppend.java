package io.quorate.replica.journal;

import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;

import java.util.List;

/** The records that one group wants to write, in order. */
public record GroupAppend(GroupId group, List<JournalRecord> records) {}
