/**
 * Tests the packaged distribution: real processes on loopback that are started, killed, restarted
 * and misused. Each subject has a package below this one.
 *
 * <p>These tests know {@code kvd} and {@code kvctl} as users do: by launchers, flags, HTTP
 * endpoints, exit codes and the Java client. They never import the server. Start at {@code
 * LocalCluster} in {@code harness}.
 */
package io.quorate.deploy;
