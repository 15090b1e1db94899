package io.quorate.simulation.world;

import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;

/** A message with the group that it is for. */
public record GroupMessage(GroupId group, PeerMessage message) {}
