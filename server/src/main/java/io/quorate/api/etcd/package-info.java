/**
 * Serves etcd's v3 API, on the default keyspace or another keyspace. This package is an in-process
 * client of Quorate's own API, so etcd calls get the same authorization, limits, audit logging and
 * forwarding as native calls. The package must not write to the replica directly. Start reading at
 * {@link io.quorate.api.etcd.EtcdApi}.
 */
package io.quorate.api.etcd;
