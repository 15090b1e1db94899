package io.quorate.core.swim;

import io.quorate.core.NodeId;

/**
 * One question whether a member is alive. Each message names its probe in full, so those who pass
 * it on remember nothing.
 *
 * @param number tells the probes of one prober apart
 */
public record Probe(NodeId prober, NodeId target, int number) {}
