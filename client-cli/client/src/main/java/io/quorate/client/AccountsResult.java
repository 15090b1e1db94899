package io.quorate.client;

import java.util.List;

/**
 * A change of users or roles is committed.
 *
 * @param laggingKeyspaces those whose groups had not stored the change after two seconds. The old
 *     rights may still hold there, until the group has a leader that knows the change
 */
public record AccountsResult(Header header, List<String> laggingKeyspaces) implements CallResult {}
