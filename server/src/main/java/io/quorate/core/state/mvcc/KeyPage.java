package io.quorate.core.state.mvcc;

import io.quorate.core.command.KeyVersion;

import java.util.List;

/** A page of a range's keys in the requested order, and whether it is the last page. */
public record KeyPage(List<KeyVersion> versions, boolean last) {}
