package io.quorate.simulation;

import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;

/** A message with the group that it is for. */
record Addressed(GroupId group, PeerMessage message) {}
