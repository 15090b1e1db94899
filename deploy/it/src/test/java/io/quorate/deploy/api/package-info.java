/** Tests keys, transactions, watches, leases, locks, sessions and keyspaces on real nodes. */
package io.quorate.deploy.api;
