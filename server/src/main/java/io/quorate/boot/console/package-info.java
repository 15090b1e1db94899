/**
 * Supplies the data of the web console: members, recent events and keys. It reads keys and other
 * members only through the public API, and must not know how a node is built. Start at {@code
 * ClusterConsole}.
 */
package io.quorate.boot.console;
