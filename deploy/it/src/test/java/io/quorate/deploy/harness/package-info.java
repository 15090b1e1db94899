/**
 * The shared tools of the process tests: clusters of real processes, load, faults and assertions.
 * It contains no tests and must not know any. Start at {@code LocalCluster}.
 */
package io.quorate.deploy.harness;
