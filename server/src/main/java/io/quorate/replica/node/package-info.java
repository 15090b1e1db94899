/**
 * What a node does for all its groups together: it gives each its turns, and keeps them in step
 * with the directory and the members of group 1. Like all of ring 2 it is deterministic, and one
 * loop owns it. It must not know how a group is opened, nor any engine.
 *
 * <p>Start reading at {@link io.quorate.replica.node.Residents}.
 */
package io.quorate.replica.node;
