package io.quorate.core.swim;

import io.quorate.core.NodeId;

/**
 * One check whether a member is alive, numbered by its prober. Each ping and ack carries this whole
 * record, so a member that relays an indirect probe keeps no state.
 */
public record Probe(NodeId prober, NodeId target, int number) {}
