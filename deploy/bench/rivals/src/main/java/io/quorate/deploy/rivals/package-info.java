/**
 * RheaKV and ZooKeeper for {@code run.sh compare}, each with its defaults but for long timeouts. A
 * class's main method runs a node, and its method {@code loads} makes a client.
 */
package io.quorate.deploy.rivals;
