/**
 * The event loop that drives the replicas of a node. Each node has one Netty event loop, which runs
 * gRPC and the replicas, and applies committed entries. A replica's turn (one round of handling its
 * queued inputs) runs after the loop has read from its sockets, so requests that come together form
 * a batch. This package must not know what the inputs mean, nor any other adapter. Read {@link
 * io.quorate.adapter.loop.NodeLoop} first.
 */
package io.quorate.adapter.loop;
