package io.quorate.client;

import java.util.Optional;

/**
 * The leader of an election at a revision.
 *
 * @param leader empty if there is no leader
 */
public record LeaderResult(Header header, Optional<Leader> leader) implements CallResult {}
