/**
 * Runs RheaKV and ZooKeeper for the benchmark {@code run.sh compare}, with their default settings
 * except for long timeouts. A class's main method runs a node, and its method {@code loads} makes a
 * client.
 */
package io.quorate.deploy.rivals;
