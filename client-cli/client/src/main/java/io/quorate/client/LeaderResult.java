package io.quorate.client;

import java.util.Optional;

/** The leader of an election at a revision; empty if there is none. */
public record LeaderResult(Header header, Optional<Leader> leader) implements CallResult {}
