/**
 * The services that sign users in, and administer users and roles. They must not depend on other
 * services. Start reading at {@link io.quorate.api.users.AuthService}.
 */
package io.quorate.api.users;
