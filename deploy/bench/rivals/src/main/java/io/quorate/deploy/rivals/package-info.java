/**
 * Runs RheaKV and ZooKeeper for {@code run.sh compare}, with default settings except for long
 * timeouts. Each class's {@code main} runs a node, and its {@code loads} makes a client.
 */
package io.quorate.deploy.rivals;
