/** Tests of etcd's API, next to a real etcd and with etcd's own clients. */
package io.quorate.deploy.etcd;
