/**
 * Runs RheaKV and ZooKeeper for {@code run.sh compare}, with default settings except for long
 * timeouts. In each class, the method {@code main} runs a node, and {@code loads} creates a client.
 */
package io.quorate.deploy.rivals;
