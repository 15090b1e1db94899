package io.quorate.client;

import java.util.List;

/**
 * The result of a committed change to users or roles.
 *
 * @param laggingKeyspaces the keyspaces whose consensus groups had not stored the change after two
 *     seconds. In such a keyspace, the old permissions may apply until its group has a leader that
 *     knows the change
 */
public record AccountsResult(Header header, List<String> laggingKeyspaces) implements CallResult {}
