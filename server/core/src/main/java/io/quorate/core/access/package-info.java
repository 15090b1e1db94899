/**
 * Users, roles and rights: what they are, how they change, and who may do what. It holds hashes and
 * public keys as plain bytes. It must not know commands, nor how a credential is checked.
 *
 * <p>Start reading at {@link io.quorate.core.access.Accounts}.
 */
package io.quorate.core.access;
