package io.quorate.core.swim;

import io.quorate.core.NodeId;

/**
 * One check whether a member is alive. Each message names its probe in full, so relays keep no
 * state.
 *
 * @param number tells the probes of one prober apart
 */
public record Probe(NodeId prober, NodeId target, int number) {}
