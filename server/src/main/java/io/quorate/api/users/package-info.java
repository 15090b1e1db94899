/**
 * The services that sign users in, and administer users and roles. This package must not depend on
 * other services.
 *
 * <p>Start reading at {@link io.quorate.api.users.AuthService}.
 */
package io.quorate.api.users;
