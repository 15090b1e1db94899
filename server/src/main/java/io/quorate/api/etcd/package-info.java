/**
 * etcd's v3 API, over the default keyspace or a tenant's keyspace. This package is an in-process
 * client of Quorate's own API, so each call passes the same authorization, limits, audit log and
 * forwarding. It must not write to the replica directly. Read {@link io.quorate.api.etcd.EtcdApi}
 * first.
 */
package io.quorate.api.etcd;
