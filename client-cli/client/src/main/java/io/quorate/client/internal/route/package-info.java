/**
 * Routes a call to the group that holds its keyspace, and reroutes it if the keyspace has moved.
 * This package is not public API, and must not depend on the content of the call.
 *
 * <p>Start reading at {@code RoutedCall}.
 */
package io.quorate.client.internal.route;
