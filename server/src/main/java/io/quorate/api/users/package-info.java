/**
 * The services that sign users in, and administer users and roles. It must not know other services.
 *
 * <p>Start reading at {@link io.quorate.api.users.AuthService}.
 */
package io.quorate.api.users;
