package io.quorate.adapter.offender;

import io.quorate.core.paxos.PaxosConfig;

/** Breaks a law: an adapter that names Paxos. */
public record NamesPaxos(PaxosConfig config) {}
