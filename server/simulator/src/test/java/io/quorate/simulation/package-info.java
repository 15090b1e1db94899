/**
 * The deterministic simulator. It runs whole clusters of the production code of the core and
 * replica layers, with the client's own rules, in virtual time over a simulated network, disks,
 * clocks and processes. A seed fixes everything, the faults included: the same seed gives the same
 * run in every JVM.
 *
 * <p>Start reading at {@link io.quorate.simulation.Simulation#run}. {@code SwarmConfig} is what a
 * seed chooses, {@code Nemesis} injects the faults, {@code Invariants} must hold after every event,
 * and {@code FinalPhase} checks what must happen once the faults end. {@code
 * docs/internals/simulator.md} has the commands. This package must not know threads, files or
 * sockets; only {@code CampaignRunner} runs many seeds.
 *
 * <p>The subpackages are {@code world} (time, network and groups), {@code node} (hosts and
 * processes), {@code fault} (faults and operators), {@code client} (connections and calls), {@code
 * workload} (what clients do), {@code model} (the reference model) and {@code check} (invariants).
 */
package io.quorate.simulation;
