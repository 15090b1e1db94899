/**
 * Takes a call to the group that holds its keyspace, and on to another group if the keyspace has
 * moved. It is not API, and must not know what the call asks.
 *
 * <p>Start reading at {@code RoutedCall}.
 */
package io.quorate.client.internal.route;
