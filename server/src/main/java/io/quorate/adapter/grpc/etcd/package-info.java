/**
 * etcd's v3 API over the default keyspace. It is a client of Quorate's own API within the process,
 * so each call passes the same guard, limits, audit log and forwarding. It must not write to the
 * replica by itself. Read {@link io.quorate.adapter.grpc.etcd.EtcdApi} first.
 */
package io.quorate.adapter.grpc.etcd;
