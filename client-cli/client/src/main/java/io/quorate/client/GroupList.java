package io.quorate.client;

import java.util.List;

/**
 * The groups that one member holds.
 *
 * @param groups ascending by number
 */
public record GroupList(Header header, List<GroupStatus> groups) implements CallResult {}
