package io.quorate.client;

import java.util.List;

/** The groups that one member holds, ascending by number. */
public record GroupList(Header header, List<GroupStatus> groups) implements CallResult {}
