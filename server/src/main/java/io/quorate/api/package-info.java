/**
 * The API layer. Every call of every API goes through one dispatcher, which authenticates, routes,
 * authorizes, limits and audits it, and then hands it to a service or to another member. This
 * package must not know any service. Its sub-packages have the services and the protocols. All of
 * them run on the node's event loop and must not block.
 *
 * <p>Start reading at {@link io.quorate.api.Dispatcher}, then {@link io.quorate.api.MethodSpecs}.
 */
package io.quorate.api;
